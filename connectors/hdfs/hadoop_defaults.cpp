#include <weir/hdfs/hadoop_defaults.hpp>

#include <cstdlib>
#include <fstream>

#include <weir/base/result.hpp>
#include <weir/base/text_input.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

/// Returns the file without its comments, or an empty string.
std::string hadoop_core_site() {
  const char* const folder = std::getenv("HADOOP_CONF_DIR");
  const char* const home = std::getenv("HADOOP_HOME");
  if (folder == nullptr && home == nullptr) return "";
  std::string xml;
  std::getline(std::ifstream((folder != nullptr ? folder : std::string(home) + "/etc/hadoop") + "/core-site.xml"), xml, '\0');
  for (std::size_t at = xml.find("<!--"); at != std::string::npos; at = xml.find("<!--", at)) xml.erase(at, xml.find("-->", at + 1) - at);
  return xml;
}

std::string_view first_xml_element(std::string_view xml, const std::string& name) {
  const std::size_t begin = xml.find("<" + name + ">");
  if (begin == std::string_view::npos) return {};
  xml.remove_prefix(begin + name.size() + 2);
  return ascii::trimmed(xml.substr(0, xml.find("</" + name + ">")), " \t\r\n");
}

}  // namespace

std::string default_name_node() {
  const std::string xml = hadoop_core_site();
  TextInput url;
  for (std::size_t at = xml.find("<property>"); at != std::string::npos; at = xml.find("<property>", at + 1)) {
    const std::string_view property = first_xml_element(std::string_view(xml).substr(at), "property");
    const std::string_view name = first_xml_element(property, "name");
    if (name == "fs.defaultFS" || name == "fs.default.name") url.rest = first_xml_element(property, "value");
  }
  if (url.take("hdfs://") && !url.rest.starts_with('/')) return std::string(url.rest.substr(0, url.rest.find_first_of(":/")));
  throw PermanentFailure(
      "the HDFS path names no NameNode; write hdfs://HOST/..., set the option 'hdfs.web-url', or set HADOOP_CONF_DIR to a directory whose "
      "core-site.xml has an hdfs:// URL as fs.defaultFS");
}

}  // namespace weir
