// `weir top`.
#include <weir/cli/invocation.hpp>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <utility>

#include <CLI/CLI.hpp>

#include <weir/base/clock.hpp>
#include <weir/cli/full_screen.hpp>
#include <weir/cli/top_poller.hpp>
#include <weir/cli/top_view.hpp>

namespace weir::cli {
namespace {

constexpr auto kTopInterval = std::chrono::seconds(1);  // short enough to keep a tap open
constexpr auto kTopTimeout = std::chrono::seconds(5);   // per node; logs take up to two seconds

void watch_on_screen(ApiClient client, const TopData& first) {
  FullScreen terminal;
  TopView view;
  view.show(first);
  TopPoller poller(std::move(client), first, kTopInterval);
  while (!view.quit()) {
    poller.want(view.subject());
    view.resize(terminal.size());
    terminal.draw(view.screen(SystemClock().now().ms));
    const auto typed = terminal.wait(poller.descriptor());
    if (!typed) break;
    for (const TopKey key : parse_keys(*typed)) view.press(key);
    if (auto data = poller.take()) view.show(std::move(*data));
  }
  terminal.leave();
  // A request cannot be interrupted, and the user should not wait for a hung node. Nothing remains to be written or closed.
  if (!poller.stop()) std::_Exit(kDone);
}

void top(const Invocation& invocation) {
  ApiClient client(invocation.connection);
  if (invocation.json) return print_json(client.get("/jobs"));
  TopData data;
  if (!FullScreen::possible()) {
    fetch_lists(client, data);
    std::cout << top_report(data);
    return;
  }
  client.set_patience(kTopTimeout);
  fetch_lists(client, data);  // a wrong address or token ends the command like any other
  watch_on_screen(std::move(client), data);
}

}  // namespace

void add_top_command(CLI::App& app, Invocation& invocation) {
  CLI::App* command = app.add_subcommand("top", "Watch all jobs' health, rates and bottlenecks live");
  command->footer(
      "Keys: up and down select a job, enter shows its tasks, r its records, l its logs, / finds a job, esc goes back, q quits.\n"
      "Time breakdown: BUSY computing, CPU waiting for a core, EXT waiting for a server or in blocking code, DISK waiting for a write,\n"
      "BACKPR under backpressure, IDLE waiting for input. Without a terminal the list is printed once. NO_COLOR turns colours off.\n" +
      app.get_footer());
  add_connection_options(*command, invocation);
  command->callback([&invocation] { top(invocation); });
}

}  // namespace weir::cli
