#include <weir/connectors/timed_line.hpp>

#include <weir/connectors/value_texts.hpp>

namespace weir {
namespace {

class TimedLineParser final : public RowParser {
 public:
  TimedLineParser(std::string place, const ValueType& record, const Notation& notation)
      : place_(std::move(place)), type_(notated(record, notation)), rules_({}, {}, notation.year) {
    if (const ValueNotation* own = type_->parts[0].type->notation) rules_ = own->time;
  }

  std::optional<FormatError> parse(const Row& row, const ValueType& type, void* records) override {
    if (row.cut) return row_too_long(place_, row);
    const auto time = rules_.find(row.text);
    if (!time) return no_time(row);
    notes_.note(row.text, time->change);
    type.add(records, [&](void* record) {
      *static_cast<EventTime*>(type_->parts[0].of(record)) = time->instant.event_time();
      type_->parts[1].type->set_text(type_->parts[1].of(record), row.text);
      return true;
    });
    return std::nullopt;
  }
  FormatWarning pop_warning() override { return notes_.next_warning(place_); }

 private:
  FormatError no_time(const Row& row) const {
    const std::string form =
        rules_.format().empty() ? "in a recognized format; set its time_format" : "of the format " + quoted_excerpt(rules_.format());
    FormatError error = format_error(place_, row, 0, quoted_excerpt(row.text) + " has no time " + form + rules_.advice());
    error.empty = without_blanks(row.text).empty();
    return error;
  }

  const std::string place_;
  const std::shared_ptr<const ValueType> type_;  // with nobody else
  TimeRules rules_;
  TimeNumbers notes_;
};

}  // namespace

bool is_timed_line(const ValueType& type) {
  const std::vector<ValuePart>& fields = type.parts;
  return type.kind == Kind::Record && fields.size() == 2 && fields[0].name == "time" && fields[0].type->kind == Kind::Time &&
         fields[1].name == "text" && fields[1].type->kind == Kind::Text;
}

std::unique_ptr<RowParser> make_timed_line_parser(std::string place, const ValueType& record, const Notation& notation) {
  return std::make_unique<TimedLineParser>(std::move(place), record, notation);
}

}  // namespace weir
