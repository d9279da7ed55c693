#include <weir/rows/user_call.hpp>

#include <utility>

#include <weir/rows/hosted_kernel.hpp>
#include <weir/rows/native_call.hpp>
#include <weir/rows/user_channel.hpp>

namespace weir::rows {
namespace {

/// Passes the rows that need a result to the function, in one request per batch.
class UserKernel final : public HostedKernel {
 public:
  explicit UserKernel(const UserCall& call) : instance_(call.shared_from_this()) {
    if (call.function.native) native_.emplace(call.shared_from_this());
  }

  void open(const OperatorContext& task) override {
    if (!native_) instance_.prepare(task);
  }

  void finish() override { instance_.finish(); }

  Vector run(const Operands& in) override {
    Vectors arguments;
    for (std::size_t i = 0; i < in.count(); ++i) arguments.push_back(in.expanded(i));
    if (in.skipped() == nullptr) return evaluate(arguments, in.size(), in.task());
    RowNumbers needed;
    RowNumbers places(in.size(), kNoRow);
    for (std::uint32_t row = 0; row < in.size(); ++row) {
      if (in.skips(row)) continue;
      places[row] = static_cast<std::uint32_t>(needed.size());
      needed.push_back(row);
    }
    Vector results(in.call().type());
    results.append(evaluate(gather(arguments, needed), needed.size(), in.task()), places);
    return results;
  }

 private:
  Vector evaluate(const Vectors& arguments, std::size_t size, const OperatorContext* task) {
    if (native_) return native_->evaluate(arguments, size);
    MessageReader answer = instance_.ask(instance_.request(UserRequest::Evaluate, arguments, size), task);
    return instance_.read_results(answer, size);
  }

  UserInstance instance_;
  std::optional<NativeCall> native_;  // takes the place of the instance
};

}  // namespace

UserCall::UserCall(UserFunction its_function, std::size_t its_variant, UserSignature its_signature)
    : function(std::move(its_function)),
      variant(its_variant),
      signature(std::move(its_signature)),
      scalar_{.name = function.name,
              .kernel = [](const Expression& call) -> KernelPtr { return std::make_unique<UserKernel>(*call.function().user); },
              .nulls = Function::Nulls::Seen,
              .varies = signature.deterministic ? Function::Varies::Never : Function::Varies::ByCall,
              .user = this} {}

Expression UserCall::applied_to(Expressions arguments) const { return Expression::call(scalar_, std::move(arguments), signature.result); }

bool calls_user_function(const Expression& expression) {
  bool found = false;
  walk(expression, [&](const Expression& part) {
    found = found || (part.is_call() && part.function().user != nullptr);
    return !found && part.is_guarded();
  });
  return found;
}

}  // namespace weir::rows
