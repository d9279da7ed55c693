// Reads the objects of a store as a file source reads files. S3<T> and Hdfs<T> are this description.
//
// Guarantee: exactly once. Every object is a split, read by the task that its name decides, and checkpoints keep its version, byte and
// line. An object that is replaced while it is read fails the job; one that is followed and changes later gets a warning. A task opens its
// objects in the order of their names. Hidden ones are left out: object_names.hpp.
#pragma once

#include <map>
#include <unordered_set>

#include <weir/connectors/bad_rows.hpp>
#include <weir/connectors/file_set.hpp>
#include <weir/connectors/message_format.hpp>
#include <weir/connectors/untyped_reader.hpp>
#include <weir/dataflow/log_splits.hpp>
#include <weir/objects/object_store.hpp>

namespace weir {

/// The options of an ObjectSource, which explains them.
struct ObjectReading {
  ObjectServer server;
  std::string path;
  std::string names;
  MessageFormat format;
  CsvHeader header = CsvHeader::Present;
  std::optional<Duration> look_every;  // empty: new objects are not followed
  BadRowOptions errors;
  std::size_t side_by_side = 1;
  bool is_table = false;  // the path names an object or a folder, and a bounded read of nothing warns instead of failing
  /// Removes splits from a listing. It is called on another thread, and may block and throw as a store does.
  std::function<void(std::vector<std::string>&, const StopSignal&)> exclude = {};
};

/// What an object was when it was read.
struct ReadObject {
  std::string split;
  ObjectVersion version;
};
WEIR_LAZY_RECORD(ReadObject, split, version);

class ObjectFetcher;
class ObjectPrefetcher;
struct ObjectBlock;

/// The objects of a source, whatever its records are. Lives in the task's thread.
class ObjectSplits : public LogSplits {
 public:
  explicit ObjectSplits(ObjectReading reading);
  ~ObjectSplits() override;

  void begin(OperatorContext& context, std::vector<std::string> known) override;
  std::uint64_t number_of(const std::string& split) const override;
  SplitPosition start_of(const std::string&) const override { return {}; }
  bool can_discover() const override;
  std::uint64_t read_version_of(const std::string& split) const override;

 protected:
  const ObjectReading& reading() const { return reading_; }
  void check_store() const { reading_.server.check(reading_.path); }
  /// The listed objects that `is_read` accepts, or all of them. They are read ahead.
  std::vector<std::string> found(const std::function<bool(const std::string&)>& is_read = {});
  /// By the last listing, in bytes as they are stored.
  SplitLag unread_bytes(const std::string& split, const SplitPosition& at) const;
  std::unique_ptr<UntypedReader> open_object(const std::string& split, const SplitPosition& from, const ValueType& record);
  /// For a reader with a format of its own.
  std::unique_ptr<UntypedReader> open_object(const std::string& split, const SplitPosition& from, std::unique_ptr<AnyScanner> scanner,
                                             std::unique_ptr<RowParser> parser);
  /// These three are for a reader that fetches its own ranges.
  ObjectFetcher& fetcher() { return *fetcher_; }
  /// See ObjectPrefetcher::open().
  std::shared_ptr<ObjectBlock> first_block(ObjectBlock wanted);
  void remember(const std::string& split, const ObjectVersion& version);

 private:
  void warn_of_changes();
  void expect(const std::vector<std::string>& splits);

  const ObjectReading reading_;
  OperatorContext* context_ = nullptr;
  std::vector<ReadObject>* read_ = nullptr;   // state: this task's
  std::map<std::string, std::size_t> index_;  // into that, by split
  std::map<std::string, std::string> told_;   // the tag that each of these was listed with when it was found changed
  std::unordered_set<std::uint64_t> seen_;    // the numbers of the splits that were opened or expected
  std::unique_ptr<ObjectFetcher> fetcher_;
  std::unique_ptr<ObjectPrefetcher> prefetcher_;
};

namespace detail {

template <class T>
class TypedObjects final : public Source<T>, public ObjectSplits {
 public:
  using ObjectSplits::ObjectSplits;

  void check_start(const StartCheck& /*check*/) override { check_store(); }
  std::vector<std::string> discover() override { return found(); }
  std::optional<Duration> rediscover() const override { return reading().look_every; }
  std::size_t concurrent_splits() const override { return reading().side_by_side; }
  SplitLag split_lag_at(const std::string& split, const SplitPosition& at) const override { return unread_bytes(split, at); }
  std::unique_ptr<SplitReader<T>> open(const std::string& split, const SplitPosition& from, OperatorContext&) override {
    return std::make_unique<TypedReader<T>>(open_object(split, from, value_type<T>()));
  }
};

}  // namespace detail

template <class T, class Server>
struct ObjectSource {
  using Record = T;
  using Rejected = BadRow;
  static constexpr bool has_event_time = false;
  static constexpr bool rereadable = true;

  Server server = {};
  std::string path = {};    // S3: what the keys begin with. HDFS: a file, or a folder with all that is below it
  std::string names = "*";  // a pattern as in a shell, for the last part of a name: "*.csv"
  RowFormat format = kUsualFormat<T>;
  Follow follow = Follow::No;
  Duration look_every{10'000};  // for new objects, when they are followed
  BadRowOptions errors = {};
  char delimiter = ',';  // this and the header: of CSV
  CsvHeader header = CsvHeader::Present;
  std::optional<TimeUnit> time_unit = {};  // of times that are numbers: milliseconds, unless it is given
  std::size_t side_by_side = 4;            // objects of a task that are open at a time
  Notation notation = {};                  // names of fields, formats and zones of times; see connectors/notation.hpp

  std::unique_ptr<Source<T>> make() const {
    const auto every = follow == Follow::NewFiles ? std::optional(look_every) : std::nullopt;
    return std::make_unique<detail::TypedObjects<T>>(
        ObjectReading{object_server(server),
                      path,
                      names,
                      {.format = format, .delimiter = delimiter, .time_unit = time_unit, .notation = notation},
                      header,
                      every,
                      errors,
                      side_by_side});
  }
  bool emits_rejected() const { return errors.rows == BadRows::Collect; }
};

}  // namespace weir
