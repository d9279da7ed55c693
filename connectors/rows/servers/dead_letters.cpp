#include <weir/tables/dead_letters.hpp>

#include <weir/connectors/refused_rows.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/tables/table_nodes.hpp>

namespace weir::rows {
namespace {

constexpr const char* kDeadLetterPrefix = "sink.dead-letter.";

class DeadLetterRows final : public ContextOperator {
 public:
  explicit DeadLetterRows(RowTypePtr type) : type_(std::move(type)) {}

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    Vectors columns;
    for (const auto field : {&RefusedRow::place, &RefusedRow::column, &RefusedRow::message, &RefusedRow::text}) {
      Vector values(Storage::Text);
      for (const RefusedRow& row : batch_of<RefusedRow>(*batch).records) values.push(Text(row.*field));
      columns.push_back(share(std::move(values)));
    }
    BatchPtr rows = type_->make();
    fill_batch(*rows, std::move(columns), batch->size());
    context().emit(0, std::move(rows));
  }

 private:
  RowTypePtr type_;
};

}  // namespace

bool has_dead_letters(const TableOptions& options) { return !options.under(kDeadLetterPrefix).all().empty(); }

std::optional<ConnectedTable> dead_letter_table(const TableSpec& table, const TableConnectors& connectors) {
  if (!has_dead_letters(table.options)) return std::nullopt;
  if (table.options.has("sink.errors")) table.options.refuse("sink.errors", "cannot be combined with 'sink.dead-letter.connector'");
  TableSpec letters{.name = table.name + " dead letters", .columns = {}, .zone = table.zone};
  letters.options = TableOptions(table.options.under(kDeadLetterPrefix).all());
  const RowTypePtr type = dead_letter_type();
  for (const Field& field : type->fields()) letters.columns.push_back({field.name, field.type});
  try {
    if (has_dead_letters(letters.options)) throw TableError("it cannot have dead letters of its own");
    ConnectedTable connected(std::move(letters), connectors);
    connected.writing();
    return connected;
  } catch (const TableError& error) {
    throw TableError({.option = kDeadLetterPrefix + error.about.option}, std::string("its dead-letter table is invalid: ") + error.what(),
                     error.details());
  }
}

RowTypePtr dead_letter_type() {
  const DataType text = DataType::of(TypeId::VarChar).not_null();
  return make_row_type({{"place", text}, {"column", text}, {"message", text}, {"text", text}});
}

OperatorFactory dead_letter_rows(RowTypePtr type) {
  return [type = std::move(type)] { return std::make_unique<DeadLetterRows>(type); };
}

}  // namespace weir::rows
