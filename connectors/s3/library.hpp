// The XML of Amazon's answers, by tinyxml2. For this connector's own sources.
#pragma once

#include <string>

#include <tinyxml2.h>

namespace weir {

/// The body of an answer; it has no elements unless it is XML.
class XmlAnswer {
 public:
  explicit XmlAnswer(const std::string& text) { document_.Parse(text.data(), text.size()); }
  const tinyxml2::XMLElement* root(const char* name) const { return document_.FirstChildElement(name); }

 private:
  tinyxml2::XMLDocument document_;
};

/// Null where there is no parent or no such child.
inline const tinyxml2::XMLElement* xml_child(const tinyxml2::XMLElement* parent, const char* name) {
  return parent != nullptr ? parent->FirstChildElement(name) : nullptr;
}

inline std::string xml_text(const tinyxml2::XMLElement* parent, const char* name) {
  const tinyxml2::XMLElement* child = xml_child(parent, name);
  return child != nullptr && child->GetText() != nullptr ? child->GetText() : "";
}

}  // namespace weir
