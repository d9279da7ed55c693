#include <weir/shell/earlier_scripts.hpp>

#include <iostream>
#include <utility>

#include <weir/shell/script_source.hpp>

namespace weir::shell {

std::unique_ptr<ScriptRun> plan_for_stored_state(sql::Script script, const std::string& unsorted_text,
                                                 const std::vector<std::string>& words, const PythonJob& python) {
  auto planned = std::make_unique<ScriptRun>(script, words, python);
  const auto prefer_if_closer = [&](sql::Script earlier, const std::string& warning) {
    const std::size_t changes = planned->state_changes().size();
    if (changes == 0) return;
    auto other = std::make_unique<ScriptRun>(earlier, words, python);
    if (other->state_changes().size() >= changes) return;
    std::cerr << "weir: warning: " << warning << '\n';
    script = std::move(earlier);
    planned = std::move(other);
  };
  if (!unsorted_text.empty()) {
    prefer_if_closer({script.name, unsorted_text, script.time_zone},
                     "ORDER BY does not sort these results, because the job resumes from state that was stored without sorting");
  }
  if (const std::string zone = machine_time_zone(); zone != script.time_zone) {
    prefer_if_closer(
        {script.name, script.text, zone},
        "the job keeps this machine's time zone, with which its state was stored; set time_zone=\"" + zone + "\" to make that explicit");
  }
  return planned;
}

}  // namespace weir::shell
