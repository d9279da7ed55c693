#include <weir/shell/python_commands.hpp>

#include <csignal>
#include <thread>

#include <poll.h>

#include <weir/node/exit_status.hpp>
#include <weir/shell/python_job.hpp>
#include <weir/shell/python_process.hpp>
#include <weir/shell/script_source.hpp>
#include <weir/shell/sql_command.hpp>

namespace weir::shell {
namespace {

rows::MessageWriter answer_to_python(const sql::PlannedScript& planned) {
  std::string printed;
  rows::Fields fields;
  std::string time;
  for (const sql::ScriptStep& step : planned.steps) {
    printed = step.printed;
    for (const sql::DescribedColumn& column : step.described) {
      fields.push_back({column.name, column.type});
      if (column.event_time && time.empty()) time = column.name;
    }
  }
  rows::MessageWriter answer;
  rows::write_fields(answer.add("ok").add(printed), fields);
  answer.add(time);
  return answer;
}

/// Kills this process when the Python program ends, so that a job does not outlive its program.
void end_with_python(int socket) {
  std::thread([socket] {
    pollfd watched{socket, POLLRDHUP, 0};
    while (::poll(&watched, 1, -1) <= 0) {}
    ::kill(::getpid(), SIGKILL);
  }).detach();
}

}  // namespace

int run_python_plan(int socket) {
  const PythonJob job(rows::MessageWriter().add("").bytes(), std::make_shared<PythonProgram>(socket));
  while (auto question = rows::receive_message(socket)) {
    const sql::Script script{"pipeline", std::string(question->take()), kPythonTimeZone};
    try {
      rows::send_message(socket, answer_to_python(plan_with_options(with_code(script), Options(), job.connectors())));
    } catch (const sql::ScriptErrors& errors) {
      rows::send_message(socket, rows::MessageWriter().add("refused").add(errors.entries().front().message));
    } catch (const Failure& failure) {
      rows::send_message(socket, rows::MessageWriter().add("refused").add(failure.what()));
    }
  }
  return kDone;
}

int run_python_job(int socket, int argc, char** argv) {
  std::optional<rows::MessageReader> message = rows::receive_message(socket);
  if (!message) return kMisused;
  end_with_python(socket);
  const sql::Script script{std::string(message->take()), std::string(message->take()), kPythonTimeZone};
  const PythonJob job(std::string(message->take()), std::make_shared<PythonProgram>(socket));
  const std::string unsorted_text(message->at_end() ? std::string_view() : message->take());  // the package of 0.12.0 sends none
  return run_script({argv, argv + argc}, script, job, unsorted_text);
}

}  // namespace weir::shell
