// The smallest embedded job: its own main pushes a word, and a callback prints how often it has occurred in all runs.
#include <iostream>

#include <weir/embedding/embedding.hpp>

int main(int argc, char** argv) {
  const weir::Inlet<std::string> words;
  const auto build = [&](weir::Pipeline& pipeline, const weir::Options&) {
    pipeline.source("words", words)
        .key_by([](const std::string& word) { return word; })
        .count("counts")
        .sink("print", weir::Callback([](const auto& count) { std::cout << count.key << ' ' << count.value << '\n'; }));
  };
  const auto job = weir::Admin::start("totals", build, {.state_dir = "totals-state"});
  for (int i = 1; i < argc; ++i) words.push(argv[i]);
  job->stop();
}
