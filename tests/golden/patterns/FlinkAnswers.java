// Asks the automaton of Flink CEP: reads lines of `pattern|records` and prints `matches|timeouts`. cases.py has the grammar, and runs it.
// Time moves on by the millisecond, since the timeouts that Flink reports under a skip strategy depend on how far its watermark jumps.
import java.io.*;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.*;
import java.util.stream.*;
import org.apache.flink.api.common.state.*;
import org.apache.flink.api.common.typeutils.base.StringSerializer;
import org.apache.flink.cep.nfa.aftermatch.AfterMatchSkipStrategy;
import org.apache.flink.cep.nfa.compiler.NFACompiler;
import org.apache.flink.cep.nfa.sharedbuffer.SharedBuffer;
import org.apache.flink.cep.pattern.*;
import org.apache.flink.cep.pattern.conditions.IterativeCondition;

@SuppressWarnings({"unchecked", "rawtypes"})
public class FlinkAnswers {
  static int field(String record, int index) { return Integer.parseInt(record.substring(1).split("[=@]")[index]); }

  static class Fits extends IterativeCondition<String> {
    final String step, text;
    Fits(String step, String text) { this.step = step; this.text = text; }
    @Override public boolean filter(String record, Context<String> context) throws Exception {
      String[] parts = text.split("[<>]");
      if (!parts[0].equals("*") && parts[0].indexOf(record.charAt(0)) < 0) return false;
      if (parts.length == 1) return true;
      int value = field(record, 1), sum = value, last = Integer.MIN_VALUE;
      for (String taken : context.getEventsForPattern(text.contains(">") ? parts[1] : step)) sum += last = field(taken, 1);
      return text.contains(">") ? value > last : sum < Integer.parseInt(parts[1]);
    }
  }

  static Pattern add(Pattern before, String link, Deque<String> words, AfterMatchSkipStrategy skip) {
    String word = words.pop();
    if (word.equals("(")) {
      Pattern group = read(words, AfterMatchSkipStrategy.noSkip());
      words.pop();
      return switch (link) {
        case "begin" -> Pattern.begin(group, skip);
        case "next" -> before.next(group);
        case "followed_by" -> before.followedBy(group);
        default -> before.followedByAny(group);
      };
    }
    String[] parts = word.split(":");
    Pattern step = switch (link) {
      case "begin" -> Pattern.begin(parts[0], skip);
      case "next" -> before.next(parts[0]);
      case "followed_by" -> before.followedBy(parts[0]);
      case "followed_by_any" -> before.followedByAny(parts[0]);
      case "not_next" -> before.notNext(parts[0]);
      default -> before.notFollowedBy(parts[0]);
    };
    return step.where(new Fits(parts[0], parts[parts.length - 1]));
  }

  static Pattern read(Deque<String> words, AfterMatchSkipStrategy skip) {
    Pattern pattern = add(null, "begin", words, skip);
    while (!words.isEmpty() && !words.peek().equals(")")) {
      String word = words.pop();
      int[] numbers = new int[2];
      for (int i = 0; !words.isEmpty() && words.peek().matches("\\d+"); i++) numbers[1] = numbers[i] = Integer.parseInt(words.pop());
      pattern = switch (word) {
        case "one_or_more" -> pattern.oneOrMore();
        case "times_or_more" -> pattern.timesOrMore(numbers[0]);
        case "times" -> pattern.times(numbers[0], numbers[1]);
        case "optional" -> pattern.optional();
        case "greedy" -> pattern.greedy();
        case "consecutive" -> pattern.consecutive();
        case "allow_combinations" -> pattern.allowCombinations();
        case "until" -> pattern.until(new Fits("", words.pop()));
        case "gap" -> pattern.within(Duration.ofMillis(numbers[0]), WithinType.PREVIOUS_AND_CURRENT);
        case "within" -> pattern.within(Duration.ofMillis(numbers[0]));
        default -> add(pattern, word, words, skip);
      };
    }
    return pattern;
  }

  static AfterMatchSkipStrategy strategy(String[] words) {
    return switch (words[0]) {
      case "to_next" -> AfterMatchSkipStrategy.skipToNext();
      case "past_last" -> AfterMatchSkipStrategy.skipPastLastEvent();
      case "to_first" -> AfterMatchSkipStrategy.skipToFirst(words[1]);
      case "to_last" -> AfterMatchSkipStrategy.skipToLast(words[1]);
      default -> AfterMatchSkipStrategy.noSkip();
    };
  }

  /** State of one key, in which every table is a HashMap. */
  static KeyedStateStore memory() {
    ClassLoader loader = FlinkAnswers.class.getClassLoader();
    return (KeyedStateStore) Proxy.newProxyInstance(loader, new Class[] {KeyedStateStore.class}, (store, declare, descriptor) -> {
      Map<Object, Object> map = new HashMap<>();
      return Proxy.newProxyInstance(loader, new Class[] {MapState.class}, (table, method, given) -> switch (method.getName()) {
        case "get" -> map.get(given[0]);
        case "put" -> map.put(given[0], given[1]);
        case "putAll" -> { map.putAll((Map) given[0]); yield null; }
        case "remove" -> map.remove(given[0]);
        case "contains" -> map.containsKey(given[0]);
        case "keys" -> map.keySet();
        case "clear" -> { map.clear(); yield null; }
        case "isEmpty" -> map.isEmpty();
        default -> throw new UnsupportedOperationException(method.getName());
      });
    });
  }

  static String text(Map<String, List<String>> match) {
    return new TreeMap<>(match).entrySet().stream()
        .map(step -> step.getKey() + ":" + step.getValue().stream().map(record -> "" + field(record, 0)).collect(Collectors.joining(",")))
        .collect(Collectors.joining(" "));
  }

  static String answer(String patternText, String[] records) throws Exception {
    String[] halves = (patternText + " skip none").split(" skip ");
    AfterMatchSkipStrategy skip = strategy(halves[1].split(" "));
    NFACompiler.NFAFactory<String> factory;
    try {
      factory = NFACompiler.compileFactory(read(new ArrayDeque<>(List.of(halves[0].split(" "))), skip), true);
    } catch (RuntimeException refusal) {
      return "refused|";
    }
    var automaton = factory.createNFA();
    var state = automaton.createInitialNFAState();
    var buffer = new SharedBuffer<>(memory(), StringSerializer.INSTANCE);
    buffer.releaseCacheStatisticsTimer();  // its thread would keep the program alive
    List<String> matches = new ArrayList<>(), timeouts = new ArrayList<>();
    int next = 0, end = field(records[records.length - 1], 2) + 20;  // beyond every time limit that cases.py draws
    for (int time = 0; time < end; time++) {
      try (var accessor = buffer.getAccessor()) {
        var lapsed = automaton.advanceTime(accessor, state, time, skip);
        lapsed.f0.forEach(match -> matches.add(text(match)));
        lapsed.f1.forEach(partial -> timeouts.add(text(partial.f0) + "@" + partial.f1));
        while (next < records.length && field(records[next], 2) == time) {
          automaton.process(accessor, state, records[next++], time, skip, () -> 0).forEach(match -> matches.add(text(match)));
        }
      }
    }
    Collections.sort(matches);
    Collections.sort(timeouts);
    return String.join(";", matches) + "|" + String.join(";", timeouts);
  }

  public static void main(String[] arguments) throws Exception {
    for (String line : new BufferedReader(new InputStreamReader(System.in)).lines().toList()) {
      String[] parts = line.split("\\|");
      try {
        System.out.println(answer(parts[0], parts[1].split(" ")));
      } catch (RuntimeException failure) {
        System.err.println(line + ": " + failure + " at " + failure.getStackTrace()[0]);
        System.out.println("failed|");
      }
    }
  }
}
