#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <weir/base/hex.hpp>
#include <weir/encoding/base64.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/function_families.hpp>
#include <weir/rows/prepared.hpp>
#include <weir/rows/url.hpp>

namespace weir::rows {

namespace {
namespace of_encodings {

using namespace family;
using enum TypeId;

Call& take_text_or_bytes(Call& call, std::size_t most_arguments = 1) {
  return call.count(1, most_arguments).type(0).id == TypeId::Bytes ? call : call.take(0, VarChar);
}

/// Hashes texts, and writes the hash in hexadecimal digits.
class Digest {
 public:
  explicit Digest(const std::string& name) : algorithm_(EVP_MD_fetch(nullptr, name.c_str(), nullptr), &EVP_MD_free) {
    if (!algorithm_ || !context_) throw CallError("this system's OpenSSL does not support " + name);
  }

  Text operator()(const Text& text) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> hash{};
    unsigned size = 0;
    if (EVP_DigestInit_ex2(context_.get(), algorithm_.get(), nullptr) != 1 ||
        EVP_DigestUpdate(context_.get(), text.data(), text.size()) != 1 || EVP_DigestFinal_ex(context_.get(), hash.data(), &size) != 1)
      throw ValueError("OpenSSL could not hash the string");
    digits_.clear();
    for (const unsigned char byte : std::span(hash).first(size)) append_hex(digits_, static_cast<char>(byte));
    return digits_;
  }

 private:
  std::unique_ptr<EVP_MD, void (*)(EVP_MD*)> algorithm_;
  std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context_{EVP_MD_CTX_new(), &EVP_MD_CTX_free};
  std::string digits_;
};

template <int Bits>
constexpr Function digest_function(std::string_view name) {
  return {name, [](Call& call) { return take_text_or_bytes(call).returns(DataType::of(Char, Bits / 4)); },
          [](const Expression& call) { return each_row<Text, Text>(Digest(std::string(call.name()))); }};
}

Expression bind_sha2(Call& call) { return take_text_or_bytes(call.count(2, 2), 2).take(1, BigInt).returns(DataType::of(VarChar, 128)); }

KernelPtr sha2_kernel(const Expression& call) {
  static constexpr std::array<std::int64_t, 4> kBits{224, 256, 384, 512};
  static constexpr const char* kWrongBits = "SHA2 takes 224, 256, 384 or 512 bits";
  const Expression& wanted = call.argument(1);
  if (wanted.is_constant() && !wanted.is_null() && std::ranges::count(kBits, wanted.value().integer()) == 0) throw CallError(kWrongBits, 1);
  return each_row<Text, Text, std::int64_t>([digests = std::array{Digest("SHA224"), Digest("SHA256"), Digest("SHA384"), Digest("SHA512")}](
                                                const Text& text, std::int64_t bits) mutable {
    const auto index = static_cast<std::size_t>(std::ranges::find(kBits, bits) - kBits.begin());
    if (index == kBits.size()) throw ValueError(kWrongBits);
    return digests[index](text);
  });
}

std::int32_t hash_of_text(std::string_view text) {
  const std::uint32_t hash = characters::java_hash(text);
  return static_cast<std::int32_t>(static_cast<std::int32_t>(hash) < 0 ? 0 - hash : hash);
}
std::int32_t hash_of_bigint(std::int64_t value) { return static_cast<std::int32_t>(value ^ value >> 32); }

Expression bind_hash_code(Call& call) {
  const DataType type = call.count(1, 1).type(0);
  if (type.is_integer() && type.id != BigInt) return call.take(0, Int)[0];
  if (type.id != BigInt && !type.is_text()) call.refuse(0, "a string or an integer");
  return call.returns(Int);
}

/// Version 4: random but for six bits.
Vector uuids(const Operands& in) {
  constexpr std::size_t kUuidBytes = 16;
  std::vector<unsigned char> random(in.size() * kUuidBytes);
  if (RAND_bytes(random.data(), static_cast<int>(random.size())) != 1) throw Failure("OpenSSL could not generate random bytes");
  std::string text;
  return built_by_row(in, [&](Vector& out, std::size_t row) {
    text.clear();
    for (std::size_t i = 0; i < kUuidBytes; ++i) {
      const unsigned byte = random[row * kUuidBytes + i];
      if (i >= 4 && i <= 10 && i % 2 == 0) text += '-';
      append_hex(text, static_cast<char>(i == 6 ? 0x40 | (byte & 0x0f) : i == 8 ? 0x80 | (byte & 0x3f) : byte));
    }
    out.push(Text(text));
  });
}

bool to_base64(std::string& out, std::string_view bytes) {
  append_base64(out, bytes);
  return true;
}

bool from_base64(std::string& out, std::string_view text) {
  const std::optional<std::string> bytes = bytes_from_base64(text);
  if (!bytes) throw ValueError("the string is not valid base64");
  out = *bytes;
  return true;
}

template <int Base>
bool digits_of(std::string& out, std::int64_t value) {
  std::array<char, 64> digits{};
  out.append(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), static_cast<std::uint64_t>(value), Base).ptr);
  std::ranges::transform(out, out.begin(), characters::upper);
  return true;
}

bool hex_of_bytes(std::string& out, std::string_view bytes) {
  for (const char byte : bytes) append_hex(out, byte, kUpperHexDigits);
  return true;
}

Expression bind_hex(Call& call) {
  return (call.count(1, 1).type(0).is_integer() ? call.take(0, BigInt) : take_text_or_bytes(call)).returns(VarChar);
}

/// For an odd number of digits, Flink turns the first digit into a zero byte.
bool unhex(std::string& out, std::string_view text) {
  if (std::ranges::any_of(text, [](char c) { return characters::hex_value(c) < 0; })) return false;
  out.assign(text.size() % 2, '\0');
  for (std::size_t at = text.size() % 2; at < text.size(); at += 2)
    out += static_cast<char>(characters::hex_value(text[at]) * 16 + characters::hex_value(text[at + 1]));
  return true;
}

enum class Charset : std::uint8_t { Utf8, Ascii, Latin1, Utf16, Utf16Big, Utf16Little };

Charset charset_named(std::string_view name) {
  constexpr std::array<std::pair<std::string_view, Charset>, 9> kNames{{{"UTF-8", Charset::Utf8},
                                                                        {"UTF8", Charset::Utf8},
                                                                        {"US-ASCII", Charset::Ascii},
                                                                        {"ASCII", Charset::Ascii},
                                                                        {"ISO-8859-1", Charset::Latin1},
                                                                        {"LATIN1", Charset::Latin1},
                                                                        {"UTF-16", Charset::Utf16},
                                                                        {"UTF-16BE", Charset::Utf16Big},
                                                                        {"UTF-16LE", Charset::Utf16Little}}};
  for (const auto& [known, charset] : kNames) {
    if (name.size() == known.size() && characters::starts_without_case(name, known)) return charset;
  }
  throw ValueError("Weir supports the character sets UTF-8, US-ASCII, ISO-8859-1, UTF-16, UTF-16BE and UTF-16LE, not '" +
                   std::string(name) + "'");
}

void encode(std::string& out, std::string_view text, Charset charset) {
  if (charset == Charset::Utf8) return characters::append_valid(out, text);
  if (charset == Charset::Ascii || charset == Charset::Latin1) {
    while (!text.empty()) {
      const char32_t character = characters::take(text);
      out += character < (charset == Charset::Ascii ? 0x80U : 0x100U) ? static_cast<char>(character) : '?';
    }
    return;
  }
  if (charset == Charset::Utf16 && !text.empty()) out += "\xfe\xff";
  const int first_shift = charset == Charset::Utf16Little ? 0 : 8;
  for (const char16_t unit : characters::to_utf16(text))
    out += {static_cast<char>(unit >> first_shift), static_cast<char>(unit >> (8 - first_shift))};
}

void decode(std::string& out, std::string_view bytes, Charset charset) {
  if (charset == Charset::Utf8) return characters::append_valid(out, bytes);
  const auto byte = [&](std::size_t at) -> char32_t { return static_cast<unsigned char>(bytes[at]); };
  if (charset == Charset::Ascii || charset == Charset::Latin1) {
    for (std::size_t at = 0; at < bytes.size(); ++at)
      characters::append(out, charset == Charset::Ascii && byte(at) >= 0x80 ? characters::kReplacement : byte(at));
    return;
  }
  const bool has_mark = charset == Charset::Utf16 && (bytes.starts_with("\xfe\xff") || bytes.starts_with("\xff\xfe"));
  const std::size_t high = charset == Charset::Utf16Little || (has_mark && bytes[0] == '\xff') ? 1 : 0;
  std::u16string units;
  for (std::size_t at = has_mark ? 2 : 0; at + 1 < bytes.size(); at += 2)
    units += static_cast<char16_t>(byte(at + high) << 8 | byte(at + 1 - high));
  if (bytes.size() % 2 != 0) units += static_cast<char16_t>(characters::kReplacement);
  characters::append_utf16(out, units, characters::kReplacement);
}

KernelPtr charset_kernel(const Expression& call) {
  return each_row<Text, Text, Text>([convert = call.name() == "ENCODE" ? &encode : &decode,
                                     charsets = Prepared<Charset>(call, 1, &charset_named),
                                     out = std::string()](const Text& text, const Text& charset) mutable {
    out.clear();
    convert(out, text, charsets[charset]);
    return Text(out);
  });
}

bool url_encode(std::string& out, std::string_view text) {
  append_url_encoded(out, text);
  return true;
}

bool url_part(std::string& out, std::string_view url, std::string_view part) {
  const std::optional<std::string_view> found = part_of_url(url, part);
  out = found.value_or("");
  return found.has_value();
}

bool url_value(std::string& out, std::string_view url, std::string_view part, std::string_view key) {
  const std::optional<std::string_view> query = part == "QUERY" ? part_of_url(url, part) : std::nullopt;
  const std::optional<std::string_view> found = query ? value_in_query(*query, key) : std::nullopt;
  out = found.value_or("");
  return found.has_value();
}

/// With fewer than four numbers, the last one is the last byte of the address.
std::optional<std::int64_t> address_number(std::string_view text) {
  std::int64_t address = 0;
  for (int shift = 24; shift >= 0; shift -= 8) {
    std::uint8_t byte = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), byte);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (error != std::errc() || (!text.empty() && text[0] != '.')) break;
    if (text.empty()) return address | byte;
    address |= std::int64_t{byte} << shift;
    text.remove_prefix(1);
  }
  return std::nullopt;
}

bool address_text(std::string& out, std::int64_t address) {
  for (int shift = 24; shift >= 0; shift -= 8) out.append(std::to_string(address >> shift & 0xff)).append(shift > 0 ? "." : "");
  return address >> 32 == 0;
}

constexpr std::array kFunctions{
    digest_function<128>("MD5"),
    digest_function<160>("SHA1"),
    digest_function<224>("SHA224"),
    digest_function<256>("SHA256"),
    digest_function<384>("SHA384"),
    digest_function<512>("SHA512"),
    Function{"SHA2", &bind_sha2, &sha2_kernel},
    Function{"HASH_CODE", &bind_hash_code,
             [](const Expression& call) {
               return call.argument(0).type().is_text() ? kernel_calling(&hash_of_text) : kernel_calling(&hash_of_bigint);
             }},
    Function{.name = "UUID",
             .bind = [](Call& call) { return call.count(0, 0).returns(DataType::of(Char, 36)); },
             .kernel = &by_batch<&uuids>,
             .varies = Function::Varies::ByCall},
    Function{"TO_BASE64", [](Call& call) { return take_text_or_bytes(call).returns(VarChar); }, &by_row<&to_base64>},
    Function{"FROM_BASE64", [](Call& call) { return take_text_or_bytes(call).returns(VarChar); }, &by_row<&from_base64>},
    Function{"BIN", &gives<VarChar, BigInt>, &by_row<&digits_of<2>>},
    Function{"HEX", &bind_hex,
             [](const Expression& call) {
               return call.argument(0).type().is_integer() ? kernel_calling(&digits_of<16>) : kernel_calling(&hex_of_bytes);
             }},
    Function{"UNHEX", &may_give<TypeId::Bytes, VarChar>, &by_row<&unhex>},
    Function{"ENCODE", &gives<TypeId::Bytes, VarChar, VarChar>, &charset_kernel},
    Function{"DECODE", &gives<VarChar, TypeId::Bytes, VarChar>, &charset_kernel},
    Function{"URL_ENCODE", &may_give<VarChar, VarChar>, &by_row<&url_encode>},
    Function{"URL_DECODE", &may_give<VarChar, VarChar>, &by_row<&append_url_decoded>},
    Function{"PARSE_URL", [](Call& call) { return or_null(call.takes({VarChar, VarChar, VarChar}, 1), VarChar); },
             [](const Expression& call) { return call.arguments().size() == 2 ? kernel_calling(&url_part) : kernel_calling(&url_value); }},
    Function{"INET_ATON", &may_give<BigInt, VarChar>, &by_row<&address_number>},
    Function{"INET_NTOA", &may_give<VarChar, BigInt>, &by_row<&address_text>},
};

}  // namespace of_encodings
}  // namespace

std::span<const Function> encoding_functions() { return of_encodings::kFunctions; }

}  // namespace weir::rows
