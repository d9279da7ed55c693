#include <doctest/doctest.h>

#include <weir/cli/text_width.hpp>
#include <weir/cli/top_view.hpp>

using namespace weir;
using namespace weir::cli;

namespace {

constexpr std::int64_t kTopNow = 1'700'000'000'000;

api::JobInfo top_job(std::uint64_t id, const std::string& name, const api::HealthInfo& health) {
  api::JobInfo job;
  job.id = id;
  job.name = name;
  job.status = "running";
  job.health = health;
  job.rates = api::JobRates{.read_per_s = 8120, .written_per_s = 96'200};
  job.newest_checkpoint = api::CheckpointInfo{.kind = "checkpoint", .completed_ms = kTopNow - 6000};
  return job;
}

TopData top_sample() {
  TopData data{.answered_ms = kTopNow};
  data.jobs.jobs = {top_job(1, "billing", {.level = "ok", .sentence = "Keeps up", .headroom = 3.2}),
                    top_job(2, "orders",
                            {.level = "slow",
                             .cause = "slow_calls",
                             .sentence = "'enrich' is the bottleneck: its calls take 85 ms, and sources wait 92 % of the time",
                             .since_ms = kTopNow - 14 * 60'000,
                             .facts = {"100 calls are under way"},
                             .advice = "Raise its capacity",
                             .vertex = 1,
                             .operator_name = "enrich",
                             .mark = "bottleneck"}),
                    top_job(3, "old", {.level = "ended", .sentence = "Finished"})};
  data.jobs.jobs[1].rates->lag = api::LagInfo{.seconds = 43};
  data.jobs.jobs[2].status = "finished";
  data.jobs.jobs[2].ended_ms = kTopNow;
  data.nodes.nodes.resize(2);
  data.nodes.nodes[0].status = "up";
  data.nodes.nodes[1].status = "away";
  data.nodes.nodes[1].problem = api::HealthInfo{.level = "stuck", .sentence = "Node 'f' is lost"};
  data.subject.job = 2;
  const api::TimeShares waiting{.busy = 0.03, .external = 0.97};
  data.flow.vertices = {{.id = 0, .name = "orders", .operators = {{"orders", "source"}}},
                        {.id = 1, .name = "enrich", .parallelism = 8, .operators = {{"enrich", "operator"}}, .time = waiting}};
  data.tasks.tasks = {{.name = "enrich (1/8)", .vertex = 1, .node = "a", .operators = {}, .flow = api::TaskFlow{waiting, 1020, 1020}}};
  return data;
}

/// A view, and a node that answers at once.
struct TopTrial {
  TopData data = top_sample();
  TopView view = {};

  std::string press(std::string_view bytes, std::int64_t now_ms = kTopNow) {
    view.show(data);
    for (const TopKey key : parse_keys(bytes)) {
      view.press(key);
      data.subject = view.subject();
      view.show(data);
    }
    std::string text;
    for (const ScreenLine& line : view.screen(now_ms)) text += line.plain() + "\n";
    return text;
  }
  bool shows(const std::string& text) { return press("").find(text) != std::string::npos; }
  std::string styled(Colours colours) const {
    std::string text;
    for (const ScreenLine& line : view.screen(kTopNow)) text += line.styled(colours) + "\n";
    return text;
  }
};

}  // namespace

TEST_CASE("the first screen has the worst job first, with its sentence and its operators") {
  TopTrial trial;
  trial.view.resize({80, 16});
  CHECK(trial.press("") ==
        "weir top  2 jobs, 1 unhealthy; 1 ended; 1 of 2 nodes up             22:13:20 UTC\n"
        "! node  Node 'f' is lost\n"
        "  JOB            HEALTH               LAG   IN/S  OUT/S CHECKPOINT\n"
        "> 2 orders     ~ slow 14min           43s  8,120  96.2k     6s ago\n"
        "    'enrich' is the bottleneck: its calls take 85 ms, and sources wait 92 % of\n"
        "    the time\n"
        "  1 billing      ok, room 3.2x          -  8,120  96.2k     6s ago\n"
        "\n\n\n\n"
        "--------------------------------------------------------------------------------\n"
        "  OPERATORS    TASKS BUSY  CPU  EXT DISK BACKPR IDLE\n"
        "  orders           1    -    -    -    -      -    -\n"
        "  enrich           8   3%   0%  97%   0%     0%   0% < bottleneck\n"
        "q quit  up/down select  enter tasks  r records  l logs  / find\n");
}

TEST_CASE("enter shows the facts, the advice and the tasks, and escape goes back") {
  TopTrial trial;
  trial.press("\r");
  CHECK(trial.view.subject() == TopSubject{TopPage::Tasks, 2});
  CHECK(trial.shows("  - 100 calls are under way\n  Advice: Raise its capacity\n"));
  CHECK(trial.shows("\n~ enrich (1/8)    a  1,020  1,020   3%   0%  97%   0%     0%   0%\n"));
  trial.press("\033");
  CHECK(trial.view.subject().page == TopPage::Jobs);
  CHECK_FALSE(trial.view.quit());
  trial.press("q");
  CHECK(trial.view.quit());
}

TEST_CASE("records begin at the operator that the diagnosis names, and stand still while one reads back") {
  TopTrial trial;
  trial.view.resize({80, 6});
  trial.press("r");
  CHECK(trial.view.subject().stream == "enrich");
  trial.press("\033[D\033OD");
  CHECK(trial.view.subject().stream == "orders");
  trial.data.lines = {"a", "b", "c"};
  CHECK(trial.shows("'orders'\nb\nc\n"));
  trial.press("kkk");
  trial.data.lines = {"c", "d", "e"};
  CHECK(trial.shows("'orders'\na\nb\n"));
  trial.press("\033[F");
  CHECK(trial.shows("'orders'\nd\ne\n"));
}

TEST_CASE("the selection stays with its job when the order changes, and ends with it") {
  TopTrial trial;
  trial.press("\033[B");
  trial.data.jobs.jobs[0].health->level = "stuck";
  CHECK(trial.shows("CHECKPOINT\n> 1 billing    ! stuck"));
  trial.press("l");
  trial.data.jobs.jobs.clear();
  CHECK(trial.shows("No job is running."));
  trial.press("\rrl\033[B\033[C");
  CHECK(trial.view.subject() == TopSubject{});
}

TEST_CASE("a search finds ended jobs too, and its letters are no commands") {
  TopTrial trial;
  trial.press("/OLq");
  CHECK_FALSE(trial.view.quit());
  CHECK(trial.shows("No job has that name or id."));
  trial.press("\x7fö\x7f\r");
  CHECK(trial.shows("> 3 old          finished"));
  trial.press("\033");
  CHECK(trial.shows("> 2 orders"));
}

TEST_CASE("every page fits every size, and the selected job is always on the screen") {
  TopTrial trial;
  for (std::uint64_t id = 4; id < 30; ++id) {
    trial.data.jobs.jobs.push_back(top_job(id, "注文注文注文注文注文注文注文注文注文注文", *trial.data.jobs.jobs[id % 2].health));
  }
  trial.data.lines = {std::string(1000, 'x')};
  for (const ScreenSize size : {ScreenSize{80, 24}, {200, 60}, {41, 10}, {20, 5}, {3, 2}, {1, 1}}) {
    trial.view.resize(size);
    for (const char* keys : {"", "\033[6~", "\033[F", "\r", "r", "l", "/注", "\033", "\033[H"}) {
      const std::string text = trial.press(keys);
      const ScreenLines lines = trial.view.screen(kTopNow);
      CHECK(lines.size() == size.rows);
      for (const ScreenLine& line : lines) CHECK(text_width(line.plain()) <= size.columns);
      if (size.rows >= 10) CHECK_MESSAGE(text.find(" " + std::to_string(trial.view.subject().job) + " ") != std::string::npos, text);
    }
  }
}

TEST_CASE("escape codes in names, sentences, records and logs stay text") {
  const std::string code = "\033]0;x\a\xc2\x9b\n";
  TopTrial trial;
  api::JobInfo& job = trial.data.jobs.jobs[1];
  job.name = job.status = job.health->sentence = job.health->facts[0] = code;
  job.health->mark = job.health->advice = code;
  trial.data.flow.vertices[0].name = trial.data.flow.vertices[0].operators[0].name = code;
  trial.data.tasks.tasks[0].name = trial.data.tasks.tasks[0].node = code;
  trial.data.nodes.nodes[1].problem->sentence = trial.data.failure = trial.data.subject_failure = code;
  trial.data.lines = {code};
  for (const char* keys : {"", "\r", "r\033[D", "l"}) {
    trial.press(keys);
    const std::string text = trial.styled(Colours::On) + top_report(trial.data);
    CHECK(text.find("?]0;x???") != std::string::npos);
    for (const char* obeyed : {"\033]", "\a", "\xc2\x9b"}) CHECK(text.find(obeyed) == std::string::npos);
  }
}

TEST_CASE("a colour marks only a sign with its word, and can be turned off") {
  TopTrial trial;
  trial.press("");
  CHECK(trial.styled(Colours::On).find("\033[1;33m~ slow 14min") != std::string::npos);
  CHECK(trial.styled(Colours::Off).find("\033[1;") == std::string::npos);
}

TEST_CASE("figures that are old say so") {
  TopTrial trial;
  CHECK(trial.press("", kTopNow + 7000).find("\n! no response for 7s\n") != std::string::npos);
  trial.data.failure = "nobody listens there";
  CHECK(trial.shows("\n! no response for 0s: nobody listens there\n"));
}

TEST_CASE("the report for a pipe has each sentence whole") {
  CHECK(top_report(top_sample()) ==
        "weir top  2 jobs, 1 unhealthy; 1 ended; 1 of 2 nodes up             22:13:20 UTC\n"
        "! node  Node 'f' is lost\n"
        "  JOB            HEALTH               LAG   IN/S  OUT/S CHECKPOINT\n"
        "  2 orders     ~ slow 14min           43s  8,120  96.2k     6s ago\n"
        "    'enrich' is the bottleneck: its calls take 85 ms, and sources wait 92 % of the time\n"
        "  1 billing      ok, room 3.2x          -  8,120  96.2k     6s ago\n");
}

TEST_CASE("sequences of other keys, and ones that were cut, are no letters") {
  using Kind = TopKey::Kind;
  CHECK(parse_keys("\033[1;5Aq\033[15~\x01\033[") == std::vector<TopKey>{{Kind::Text, 'q'}});
  CHECK(parse_keys("\033\033[5~") == std::vector<TopKey>{{Kind::Escape}, {Kind::PageUp}});
}
