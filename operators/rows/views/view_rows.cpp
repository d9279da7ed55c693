#include <weir/rows/view_rows.hpp>

#include <utility>

#include <weir/dataflow/kept_view.hpp>
#include <weir/dataflow/operator_clock.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/current_rows.hpp>
#include <weir/rows/view_store.hpp>

namespace weir::rows {
namespace {

class ViewRows final : public ContextOperator, public KeptView, public CurrentRows {
 public:
  explicit ViewRows(ViewSpec spec)
      : spec_(std::move(spec)), description_(packed_columns(spec_.fields)), key_{whole_scan(spec_.fields).columns, spec_.partitioned_by} {}

  bool opens_ahead() const override { return true; }

  void open(OperatorContext& context) override {
    use_monotonic_clock(context);
    ContextOperator::open(context);
    context.task_services().declare_commits(SinkCommits::Prompt);
    store_.emplace(context.state(), spec_.table, spec_.fields);
    description_ += packed_partitioning({spec_.partitioned_by, context.state().scope().ownership});
  }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    keys_.assign(rows_of(*batch), key_);
    store_->apply(rows_of(*batch), keys_, context().now());
  }

  void before_snapshot(CheckpointId checkpoint) override { store_->on_barrier(checkpoint, context().now()); }
  void on_complete(CheckpointId checkpoint) override { store_->on_complete(checkpoint, context().now()); }

  void on_cut(CheckpointId checkpoint) override {
    if (store_) store_->on_cut(checkpoint, context().now());
  }

  const std::string& view_name() const override { return spec_.name; }
  const std::string& view_columns() const override { return description_; }
  ViewCut hold() override { return store_->hold(context().now()); }
  std::optional<ViewPage> read(const PageWanted& wanted) override { return store_->read(wanted, context().now()); }

  std::size_t places(std::uint32_t /*input*/) override { return store_->table().slots(); }
  CurrentRow row_at(std::uint32_t /*input*/, std::size_t place) override {
    const RowTable& table = store_->table();
    const auto slot = static_cast<Slot>(place);
    if (!table.is_live(slot)) return {};
    return {std::string(table.key(slot).bytes),
            stored_as<std::int64_t>(table.value(slot).substr(0, sizeof(std::int64_t)), "a view is corrupt")};
  }

 private:
  const ViewSpec spec_;
  std::string description_;  // see view_requests.hpp
  const KeyColumns key_;
  RowKeys keys_;
  std::optional<ViewStore> store_;  // set by open()
};

Fields take_columns(std::string_view& bytes) {
  const auto number = [&] { return static_cast<int>(unpack_integer(bytes)); };
  Fields fields;
  for (int left = number(); left > 0; --left) {
    Field& field = fields.emplace_back();
    const auto size = static_cast<std::size_t>(number());
    field.name = bytes.substr(0, size);
    bytes.remove_prefix(field.name.size());
    field.type = {static_cast<TypeId>(number()), number() != 0, number(), number(), take_columns(bytes)};
  }
  return fields;
}

}  // namespace

OperatorFactory view_rows(ViewSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<ViewRows>(spec); };
}

std::string packed_columns(const Fields& fields) {
  std::string bytes;
  pack_integer(static_cast<Int128>(fields.size()), bytes);
  for (const auto& [name, type] : fields) {
    pack_integer(static_cast<Int128>(name.size()), bytes);
    bytes += name;
    for (const int number : {static_cast<int>(type.id), type.nullable ? 1 : 0, type.precision, type.scale}) pack_integer(number, bytes);
    bytes += packed_columns(type.fields);
  }
  return bytes;
}

Fields unpacked_columns(std::string_view bytes) { return take_columns(bytes); }

}  // namespace weir::rows
