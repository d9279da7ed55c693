package nexmark;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;

/** Makes events of a parser's tokens, without reflection and without a tree. */
final class JsonTokens {
  private JsonTokens() {}

  /** The parser stands at the event's beginning, and then at its end. */
  static Event event(JsonParser in) throws IOException {
    Event event = new Event();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      if (in.nextToken() != JsonToken.START_OBJECT) continue;
      switch (name) {
        case "bid" -> event.bid = bid(in);
        case "auction" -> event.auction = auction(in);
        case "person" -> event.person = person(in);
        default -> in.skipChildren();
      }
    }
    return event;
  }

  static Bid bid(JsonParser in) throws IOException {
    long auction = 0;
    long bidder = 0;
    long price = 0;
    String channel = null;
    String url = null;
    long dateTime = 0;
    String extra = null;
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      switch (name) {
        case "auction" -> auction = in.nextLongValue(0);
        case "bidder" -> bidder = in.nextLongValue(0);
        case "price" -> price = in.nextLongValue(0);
        case "channel" -> channel = in.nextTextValue();
        case "url" -> url = in.nextTextValue();
        case "date_time" -> dateTime = in.nextLongValue(0);
        case "extra" -> extra = in.nextTextValue();
        default -> skip(in);
      }
    }
    return new Bid(auction, bidder, price, channel, url, dateTime, extra);
  }

  private static Auction auction(JsonParser in) throws IOException {
    long id = 0;
    String itemName = null;
    String description = null;
    long initialBid = 0;
    long reserve = 0;
    long dateTime = 0;
    long expires = 0;
    long seller = 0;
    long category = 0;
    String extra = null;
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      switch (name) {
        case "id" -> id = in.nextLongValue(0);
        case "item_name" -> itemName = in.nextTextValue();
        case "description" -> description = in.nextTextValue();
        case "initial_bid" -> initialBid = in.nextLongValue(0);
        case "reserve" -> reserve = in.nextLongValue(0);
        case "date_time" -> dateTime = in.nextLongValue(0);
        case "expires" -> expires = in.nextLongValue(0);
        case "seller" -> seller = in.nextLongValue(0);
        case "category" -> category = in.nextLongValue(0);
        case "extra" -> extra = in.nextTextValue();
        default -> skip(in);
      }
    }
    return new Auction(
        id, itemName, description, initialBid, reserve, dateTime, expires, seller, category, extra);
  }

  private static Person person(JsonParser in) throws IOException {
    long id = 0;
    String name = null;
    String emailAddress = null;
    String creditCard = null;
    String city = null;
    String state = null;
    long dateTime = 0;
    String extra = null;
    for (String member = in.nextFieldName(); member != null; member = in.nextFieldName()) {
      switch (member) {
        case "id" -> id = in.nextLongValue(0);
        case "name" -> name = in.nextTextValue();
        case "email_address" -> emailAddress = in.nextTextValue();
        case "credit_card" -> creditCard = in.nextTextValue();
        case "city" -> city = in.nextTextValue();
        case "state" -> state = in.nextTextValue();
        case "date_time" -> dateTime = in.nextLongValue(0);
        case "extra" -> extra = in.nextTextValue();
        default -> skip(in);
      }
    }
    return new Person(id, name, emailAddress, creditCard, city, state, dateTime, extra);
  }

  private static void skip(JsonParser in) throws IOException {
    in.nextToken();
    in.skipChildren();
  }
}
