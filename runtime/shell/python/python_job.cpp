#include <weir/shell/python_job.hpp>

#include <weir/cli/script_support.hpp>
#include <weir/shell/python_process.hpp>
#include <weir/shell/script_source.hpp>
#include <weir/tables/python_table.hpp>

namespace weir::shell {

ScriptBundle read_python_job(const std::filesystem::path& file, const std::optional<std::map<std::string, std::string>>& options) {
  rows::MessageWriter question;
  question.add(file.string()).add(options ? "run" : "describe");
  for (const auto& [name, value] : options.value_or(std::map<std::string, std::string>())) question.add(name).add(value);
  const PythonProcess process("_pack");
  try {
    rows::MessageReader answer = process.ask(question);
    ScriptBundle bundle{.job = file.stem().string(), .file = file.string(), .time_zone = kPythonTimeZone};
    bundle.text = answer.take();
    bundle.python = answer.take();
    return bundle;
  } catch (const Failure& failure) {
    throw cli::ScriptRefused(file.string() + ": error: " + failure.what());
  }
}

PythonJob::PythonJob(const std::string& python, const std::shared_ptr<rows::PythonHost>& program) : connectors_(table_connectors()) {
  if (python.empty()) return;
  rows::MessageReader parts(python);
  if (const std::string_view code = parts.take(); !code.empty()) pool_ = std::make_shared<PythonPool>(std::string(code));
  while (!parts.at_end())
    asked_.push_back({std::string(parts.take()), std::string(parts.take()), std::string(parts.take()), parts.take_number() != 0});
  if (pool_ || program) connectors_.by_name["python"] = std::make_shared<rows::PythonConnector>(pool_, program ? program : pool_);
}

void PythonJob::declare(const Options& options) const {
  for (const Asked& option : asked_) {
    const std::string value =
        options.get(option.name, {.help = option.help, .fallback = option.required ? std::nullopt : std::optional(option.value)});
    if (!options.has(option.name) || value == option.value) continue;
    throw PermanentFailure("to change an option of a Python job, pass its file too: weir upgrade JOB FILE.py --set " + option.name +
                           "=VALUE");
  }
}

void PythonJob::check() const {
  if (pool_) pool_->connect(0);
}

}  // namespace weir::shell
