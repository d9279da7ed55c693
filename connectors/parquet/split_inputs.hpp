// Where a source finds Parquet files: on this machine, or in an object store. Both classes have the same functions, for ParquetSource. They
// live in the task's thread.
#pragma once

#include <weir/objects/object_source.hpp>
#include <weir/parquet/parquet_file.hpp>

namespace weir {

/// A file that does not end as a Parquet file does is waited for until it has not changed for `timeout`.
std::unique_ptr<ParquetInput> open_local_parquet(const std::string& path, Duration timeout = Duration(0));

class LocalParquet {
 public:
  static constexpr bool kIsLocal = true;
  struct Options {
    std::string path;                    // see file_set.hpp
    std::optional<Duration> look_every;  // empty: new files are not followed
    std::size_t side_by_side = 1;
    bool may_be_empty = false;
  };

  explicit LocalParquet(Options options);

 protected:
  const Options& reading() const { return options_; }
  std::vector<std::string> found() const;
  std::unique_ptr<ParquetInput> open_input(const std::string& split) const;

 private:
  const Options options_;
};

/// Fetches the wanted columns of one row group at a time.
class StoredParquet : public ObjectSplits {
 public:
  static constexpr bool kIsLocal = false;
  using Options = ObjectReading;
  using ObjectSplits::ObjectSplits;

 protected:
  std::unique_ptr<ParquetInput> open_input(const std::string& split);
};

}  // namespace weir
