// A topic may refuse the messages of a mirror, for lack of a right or because of its size limit. The refusal comes after their checkpoint,
// and a new copy of the table could not replace the changes. So the refused messages return to the task, which keeps them in its state
// together with the later ones of that topic, and tries again:
//
//   halted --(all staged messages have returned)--> the oldest message is staged again --(refused)--> halted
//                                                                                      --(published)--> all others are staged
//
// If the kept messages exceed a limit, those of the largest topic are discarded, and its table is abandoned (task_backlog.hpp).
#pragma once

#include <weir/connectors/table_keeper.hpp>
#include <weir/kafka/halted_topics.hpp>

namespace weir::kafka {

struct TopicKeeperOptions {
  databases::MakeTableKeeper tables;     // gets a refusal, with the topic as its text, only when messages are discarded
  std::shared_ptr<HaltedTopics> halted;  // owned with the publisher
  std::string prefix;                    // of the topics
};

/// The text of a refused row must be the staged message.
databases::MakeTableKeeper topic_keeper(TopicKeeperOptions options);

}  // namespace weir::kafka
