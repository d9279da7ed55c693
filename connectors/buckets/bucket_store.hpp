// A store that serves tables, lake tables and checkpoints implements four interfaces. This class joins them, and derives the operations
// that follow from others where a single request returns both the bytes and the version of an object.
#pragma once

#include <map>

#include <weir/http_client/http_client.hpp>
#include <weir/objects/folder_listing.hpp>
#include <weir/objects/object_editing.hpp>
#include <weir/objects/object_store.hpp>

namespace weir {

class BucketStore : public ObjectStore, public WholeObjects, public ObjectEditing, public FolderListing {
 public:
  std::vector<std::string> list(const std::string& prefix) final;
  std::optional<std::uint64_t> size(const std::string& name) final;
  std::string read(const std::string& name, std::uint64_t offset, std::uint64_t bytes) final;

  std::vector<ListedObject> list_versions(const std::string& prefix) override = 0;
  std::optional<ObjectVersion> version(const std::string& name) override = 0;
  std::optional<ObjectRange> read_version(const std::string& name, std::uint64_t offset, std::uint64_t bytes,
                                          const std::string& tag) override = 0;

 protected:
  /// The version without any bytes, for a read that the server has refused because of its range or its tag.
  std::optional<ObjectRange> empty_range(const std::string& name);
};

/// The parameters of a query or a form, or headers by their lower-case names. Values are not encoded.
using HttpFields = std::map<std::string, std::string>;

/// Returns "a=1&b=2", percent-encoded.
std::string encoded_fields(const HttpFields& fields);
/// Returns the lines of StoreRequest::headers.
std::vector<std::string> header_lines(const HttpFields& headers);

/// The size of the whole object, if the answer has its bytes from `offset` on.
std::optional<std::uint64_t> object_size_in(const StoreAnswer& answer, std::uint64_t offset);

}  // namespace weir
