#include <weir/connectors/secret.hpp>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <fstream>

#include <weir/base/confinement.hpp>
#include <weir/base/node_socket.hpp>
#include <weir/base/result.hpp>

namespace weir {
namespace {

std::string read_stored_secret(const std::string& name, const std::string& missing) {
  constexpr std::chrono::seconds kTimeout{10};
  std::optional<NodeSocket> node = NodeSocket::connect();
  if (!node) throw PermanentFailure(missing + "only a job on a cluster can read the secret '" + name + "'");
  node->send("S" + (confinement() != nullptr ? confinement()->owner : "") + '\0' + name);
  const std::string reply = node->receive(kTimeout).value_or("Wthe node did not answer");
  if (reply[0] == 'E') throw PermanentFailure(missing + reply.substr(1));
  if (reply[0] != 'S') throw Failure(missing + reply.substr(1));
  return reply.substr(1);
}

}  // namespace

std::string Secret::read(const std::string& purpose) const {
  if (place_ == Place::Nowhere) return {};
  if (place_ == Place::Here) return name_;
  const std::string missing = purpose + " is missing: ";
  if (place_ == Place::Catalog) return read_stored_secret(name_, missing);
  if (place_ == Place::Environment) {
    if (confinement() != nullptr) throw PermanentFailure(missing + "the jobs of developers cannot read the environment");
    const char* value = std::getenv(name_.c_str());
    if (value == nullptr) throw PermanentFailure(missing + "the environment variable " + name_ + " is not set here");
    return value;
  }
  std::ifstream in(name_, std::ios::binary);
  std::string secret;
  for (char next = 0; in.get(next);) secret += next;
  if (!in.eof()) throw PermanentFailure(missing + "cannot read " + name_ + ": " + std::strerror(errno));
  if (secret.ends_with('\n')) secret.pop_back();
  if (secret.ends_with('\r')) secret.pop_back();
  if (secret.empty()) throw PermanentFailure(missing + name_ + " is empty");
  return secret;
}

}  // namespace weir
