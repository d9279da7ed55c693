#include <weir/http/url.hpp>

#include <algorithm>
#include <memory>

#include <curl/curl.h>

#include <weir/encoding/ascii.hpp>
#include <weir/http_client/http_client.hpp>

namespace weir::http {
namespace {

class ParsedUrl {
 public:
  explicit ParsedUrl(const std::string& url) {
    if (!go_to(url))
      throw PermanentFailure("expected a URL such as https://host/path, without spaces, a user or a password; put credentials in a header");
  }

  bool go_to(const std::string& reference) {
    return reference.find('\0') == std::string::npos && curl_url_set(url_.get(), CURLUPART_URL, reference.c_str(), 0) == CURLUE_OK &&
           (is_secure() || part(CURLUPART_SCHEME) == "http") && part(CURLUPART_USER).empty() && part(CURLUPART_PASSWORD).empty();
  }
  bool is_secure() const { return part(CURLUPART_SCHEME) == "https"; }
  std::string part(CURLUPart which) const {
    char* text = nullptr;
    curl_url_get(url_.get(), which, &text, which == CURLUPART_PORT ? CURLU_DEFAULT_PORT : 0);
    const std::unique_ptr<char, decltype(&curl_free)> owned(text, curl_free);
    return text != nullptr ? text : "";
  }

 private:
  std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url_{curl_url(), curl_url_cleanup};
};

/// Removes and returns the text up to the next comma or semicolon outside of quotes and angle brackets.
std::string_view take_link_part(std::string_view& text) {
  std::size_t end = 0;
  for (char closer = 0; end < text.size() && (closer != 0 || (text[end] != ',' && text[end] != ';')); ++end) {
    if (closer == '"' && text[end] == '\\') ++end;
    else if (text[end] == closer) closer = 0;
    else if (closer == 0 && (text[end] == '"' || text[end] == '<')) closer = text[end] == '<' ? '>' : '"';
  }
  const std::string_view part = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return ascii::trimmed(part);
}

}  // namespace

std::string url_origin(const std::string& url) {
  const ParsedUrl parsed(url);
  return parsed.part(CURLUPART_SCHEME) + "://" + ascii::lowercase(parsed.part(CURLUPART_HOST)) + ":" + parsed.part(CURLUPART_PORT);
}

std::string url_path(const std::string& url) { return ParsedUrl(url).part(CURLUPART_PATH); }

std::string resolve_url(const std::string& base, const std::string& reference) {
  ParsedUrl parsed(base);
  const bool was_secure = parsed.is_secure();
  if (!parsed.go_to(reference)) throw PermanentFailure(url_origin(base) + " refers to a location that is not an HTTP URL");
  if (was_secure && !parsed.is_secure())
    throw PermanentFailure(url_origin(base) + " refers to a location without TLS, which is not followed");
  return parsed.part(CURLUPART_URL);
}

std::string with_parameter(std::string url, std::string_view name, std::string_view value) {
  url.resize(std::min(url.size(), url.find('#')));
  url += url.find('?') == std::string::npos ? '?' : '&';
  return url + percent_encoded(name) + "=" + percent_encoded(value);
}

std::optional<std::string> next_link(std::string_view links) {
  for (std::string_view target; !links.empty();) {
    const std::string_view part = take_link_part(links);
    const std::size_t equals = part.find('=');
    if (part.starts_with('<')) {
      target = ascii::trimmed(part, "<>");
    } else if (ascii::lowercase(ascii::trimmed(part.substr(0, equals))) == "rel") {
      const std::string relations = " " + ascii::lowercase(ascii::trimmed(part.substr(equals + 1), " \"")) + " ";
      if (relations.find(" next ") != std::string::npos) return std::string(target);
    }
  }
  return std::nullopt;
}

}  // namespace weir::http
