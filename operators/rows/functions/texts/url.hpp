// The parts of a URL as java.net.URL finds them, and the encoding of HTML forms.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace weir::rows {

/// `part` is PROTOCOL, AUTHORITY, USERINFO, HOST, FILE, PATH, QUERY or REF. Returns nullopt for any other name, for a part that the URL
/// lacks, and for a URL that Java rejects, which includes all protocols except http, https, ftp, file and mailto.
std::optional<std::string_view> part_of_url(std::string_view url, std::string_view part);

/// The first value of a key, as it is written.
std::optional<std::string_view> value_in_query(std::string_view query, std::string_view key);

void append_url_encoded(std::string& out, std::string_view text);
/// False where a % lacks its two digits.
bool append_url_decoded(std::string& out, std::string_view text);

}  // namespace weir::rows
