#include <weir/azure/blob_xml.hpp>

#include <tinyxml2.h>

#include <weir/connectors/number_text.hpp>
#include <weir/encoding/percent.hpp>
#include <weir/http_client/http_client.hpp>

namespace weir {
namespace {

using XmlNode = tinyxml2::XMLConstHandle;  // yields null nodes for missing children

std::string text_in(const XmlNode& node) {
  const tinyxml2::XMLElement* element = node.ToElement();
  return element != nullptr && element->GetText() != nullptr ? element->GetText() : "";
}

XmlNode parse_root(tinyxml2::XMLDocument& document, const std::string& body, const char* name) {
  document.Parse(body.data(), body.size());
  return XmlNode(document).FirstChildElement(name);
}

ListedBlob listed_blob(const XmlNode& entry) {
  const XmlNode name = entry.FirstChildElement("Name");
  const XmlNode properties = entry.FirstChildElement("Properties");
  const auto property = [&](const char* key) { return text_in(properties.FirstChildElement(key)); };
  const bool is_encoded = name.ToElement() != nullptr && name.ToElement()->BoolAttribute("Encoded");  // it has characters that XML forbids
  ListedBlob blob{.name = is_encoded ? percent_decoded(text_in(name)) : text_in(name),
                  .tag = property("Etag"),
                  .bytes = number_from<std::uint64_t>(property("Content-Length")).value_or(0),
                  .modified_ms = parse_http_date(property("Last-Modified")).value_or(Duration(0)).count()};
  std::erase(blob.tag, '"');
  blob.has_slash = blob.name.ends_with('/');
  if (blob.has_slash) blob.name.pop_back();
  blob.is_folder = blob.has_slash || property("ResourceType") == "directory";
  for (XmlNode item = entry.FirstChildElement("Metadata").FirstChildElement(); item.ToElement() != nullptr;
       item = item.NextSiblingElement())
    blob.is_folder |= ascii::lowercase(item.ToElement()->Name()) == "hdi_isfolder" && ascii::lowercase(text_in(item)) == "true";
  return blob;
}

}  // namespace

std::optional<BlobPage> parse_blob_page(const std::string& body) {
  tinyxml2::XMLDocument document;
  const XmlNode root = parse_root(document, body, "EnumerationResults");
  if (root.ToElement() == nullptr) return std::nullopt;
  BlobPage page{{}, text_in(root.FirstChildElement("NextMarker"))};
  for (XmlNode entry = root.FirstChildElement("Blobs").FirstChildElement(); entry.ToElement() != nullptr;
       entry = entry.NextSiblingElement())
    page.blobs.push_back(listed_blob(entry));
  return page;
}

std::optional<std::vector<std::string>> parse_uncommitted_blocks(const std::string& body) {
  tinyxml2::XMLDocument document;
  const XmlNode root = parse_root(document, body, "BlockList");
  if (root.ToElement() == nullptr) return std::nullopt;
  std::vector<std::string> ids;
  for (XmlNode block = root.FirstChildElement("UncommittedBlocks").FirstChildElement(); block.ToElement() != nullptr;
       block = block.NextSiblingElement())
    ids.push_back(text_in(block.FirstChildElement("Name")));
  return ids;
}

std::string parse_error_message(const std::string& body) {
  tinyxml2::XMLDocument document;
  const std::string message = text_in(parse_root(document, body, "Error").FirstChildElement("Message"));
  return message.substr(0, message.find('\n'));
}

std::string block_list_xml(const std::vector<std::string>& ids) {
  tinyxml2::XMLPrinter printer(nullptr, true);
  printer.PushDeclaration(R"(xml version="1.0" encoding="utf-8")");
  printer.OpenElement("BlockList", true);
  for (const std::string& id : ids) {
    printer.OpenElement("Uncommitted", true);
    printer.PushText(id.c_str());
    printer.CloseElement(true);
  }
  printer.CloseElement(true);
  return printer.CStr();
}

}  // namespace weir
