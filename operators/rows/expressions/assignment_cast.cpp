#include <weir/rows/assignment_cast.hpp>

#include <utility>

#include <weir/base/operator_warning.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/conversion.hpp>
#include <weir/rows/operator_tables.hpp>
#include <weir/rows/shown_row.hpp>
#include <weir/rows/type_rules.hpp>

namespace weir::rows {
namespace {

bool may_not_fit(const DataType& from, const DataType& to) {
  if (from.id == TypeId::Null || keeps_entries(from, to)) return false;
  for (std::size_t i = 0; from.id == to.id && i < to.fields.size(); ++i) {
    if (may_not_fit(from.fields[i].type, to.fields[i].type)) return true;
  }
  if (to.storage() == Storage::Text) return to.precision != kAnyLength;
  return from.is_integer() && to.is_integer() ? from.id > to.id : from.is_number() && Conversion::may_give_null(from, to);
}

/// Compares an entry before and after its cast to `type`. A cast keeps the positions of the elements of lists.
bool survives_cast(const Vector& before, const Vector& after, std::size_t row, const DataType& type) {
  if (before.is_null(row)) return true;
  if (after.is_null(row)) return false;
  if (type.id == TypeId::Row) {
    for (std::size_t i = 0; i < type.fields.size(); ++i) {
      if (!survives_cast(*before.children()[i], *after.children()[i], row, type.fields[i].type)) return false;
    }
  } else if (type.is_nested()) {
    for (std::size_t element = before.begin_of(row); element < before.end_of(row); ++element) {
      if (!survives_cast(before.child(), after.child(), element, type.fields.front().type)) return false;
    }
  } else if (before.storage() == Storage::Text && after.storage() == Storage::Text) {
    const std::string_view text = before.values<Text>()[row].view();
    return text.find_first_not_of(type.is_text() ? " " : "", after.values<Text>()[row].size()) == std::string_view::npos;
  }
  return !type.is_integer() || before.integer(row) == after.integer(row);
}

class AssignmentKernel final : public Kernel {
 public:
  AssignmentKernel(const Expression& call, OnLoss on_loss)
      : conversion_(call.argument(0).type(), call.type(), call.session()), on_loss_(on_loss) {
    const DataType& from = call.argument(0).type();
    if (call.type().is_text() && !from.is_text()) formatting_.emplace(from, DataType::of(TypeId::VarChar), call.session());
  }

  Vector run(const Operands& in) override {
    const DataType& type = in.call().type();
    VectorPtr values = in.expanded(0);
    Vector result = conversion_.convert(*values, in.skipped());
    for (const std::uint32_t row : conversion_.faults()) in.fail(row, sqlstate::kNumericOutOfRange, "invalid " + name_of(type));
    if (formatting_ && !has_warned_) values = share(formatting_->convert(*values, in.skipped()));
    for (std::size_t row = 0; row < in.size() && !has_warned_; ++row) {
      if (!in.skips(row) && !survives_cast(*values, result, row, type)) report(in, row);
    }
    return result;
  }

 private:
  void report(const Operands& in, std::size_t row) {
    const DataType& type = in.call().type();
    const std::string problem = "the value " + shown_value(in[0].vector(), in[0].at(row), in.call().argument(0).type()) +
                                " does not fit a column of type " + to_text(type.or_null());
    const std::string advice = "; widen the column, or accept the loss with " + shown_text(to_text(in.call()));
    if (on_loss_ == OnLoss::Fail)
      throw SqlFailure(type.is_number() ? sqlstate::kNumericOutOfRange : sqlstate::kInvalidParameterValue, problem + advice);
    warn("INSERT", problem + (type.id == TypeId::Decimal ? ", and becomes NULL" : ", and is truncated") + advice);
    has_warned_ = true;
  }

  Conversion conversion_;
  std::optional<Conversion> formatting_;  // to the whole text of a value that is not a string
  const OnLoss on_loss_;
  bool has_warned_ = false;
};

template <OnLoss Action>
KernelPtr assignment_kernel(const Expression& call) {
  return std::make_unique<AssignmentKernel>(call, Action);
}

constexpr Function kWarningCast = {.name = "CAST", .kernel = &assignment_kernel<OnLoss::Warn>};
constexpr Function kFailingCast = {.name = "CAST", .kernel = &assignment_kernel<OnLoss::Fail>};

}  // namespace

Expression assignment_cast(const Expression& value, const DataType& type, const Session& session, OnLoss on_loss) {
  if (value.is_null() || !may_not_fit(value.type(), type)) return cast_to(value, type, session);
  const Expression plain = cast_to(Expression::column(0, value.type()), type, session);  // a constant would be folded without the check
  return folded(Expression::call(on_loss == OnLoss::Fail ? kFailingCast : kWarningCast, {value}, plain.type(), plain.session()));
}

}  // namespace weir::rows
