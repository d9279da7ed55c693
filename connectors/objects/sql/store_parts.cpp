#include <weir/objects_tables/store_parts.hpp>

#include <weir/base/mapped.hpp>
#include <weir/dataflow/late_publishing.hpp>
#include <weir/dataflow/task_services.hpp>
#include <weir/objects_tables/table_store.hpp>

namespace weir::rows {

GraphNode StoreWriting::describe(GraphNode node) const {
  node.starts_task = true;
  if (success || overwrite) node.parallelism = node.most_parallelism = 1;
  return node;
}

StoreWriting store_writing(const FileTable& table, const WritePlan& plan) {
  const MessageFormat format{.format = RowFormat::Text};
  const auto missing_files = table.spec().options.choice("sink.missing-files", {"auto", "rewrite", "skip"});
  const ObjectWriting parts{.server = {},
                            .directory = store_path_of(table.spec().options).folder(),
                            .prefix = "part",
                            .format = format,
                            .roll_bytes = table.has_lines() ? table.rolling().bytes : 0,
                            .roll_after = table.rolling().age,
                            .compression = table.compression(),
                            .missing_files = static_cast<MissingFiles>(missing_files.value_or(0))};
  return {table.spec().options, parts, table.rolling().at_checkpoints, SuccessFiles::of(table), TableOverwrite::of(table, plan)};
}

void StoreParts::check_store() const { store_of(writing_.options).check(writing_.parts.directory); }

void StoreParts::open(OperatorContext& context) {
  context_ = &context;
  ObjectWriting parts = writing_.parts;
  parts.server = store_of(writing_.options);
  if (writing_.success || writing_.overwrite) directory_ = store_directory_of(writing_.options, thread_.emplace(context).stop());
  if (writing_.overwrite) {
    writing_.overwrite->open(context, *directory_);
    writing_.success.reset();  // the commit writes them
    parts.directory += writing_.overwrite->staging_folder();
    parts.prefix = writing_.overwrite->part_prefix();
    parts.missing_files = writing_.overwrite->has_begun_commit(*directory_) ? MissingFiles::Skip : MissingFiles::Rewrite;
  }
  if (writing_.success) writing_.success->open(context);
  parts_.emplace(std::move(parts), value_type<std::string>()).open(context);
  if (writing_.success || writing_.overwrite)
    context.task_services().declare_commits(SinkCommits::Periodic);  // they can become due without rows
  parts_->set_header(writing_.header);
  if (thread_) thread_->start([this, &thread = *thread_] { serve(thread); });
}

bool StoreParts::begin_rows(const std::string& folder) {
  if (writing_.success) writing_.success->on_rows(folder);
  return !writing_.overwrite || !writing_.overwrite->has_all_rows();
}

void StoreParts::write_lines(const std::string& folder, std::string_view lines) {
  text_ = lines.substr(0, lines.size() - 1);  // the parts add a line end
  if (begin_rows(folder)) parts_->write(folder, &text_);
}

void StoreParts::write_whole(const std::string& folder, std::string_view file) {
  if (begin_rows(folder)) parts_->write_whole(folder, file);
}

void StoreParts::before_snapshot(CheckpointId checkpoint) {
  const bool is_due = writing_.success && writing_.success->before_snapshot(checkpoint);
  if (is_due || writing_.rolls_at_checkpoints) parts_->close_all();
  parts_->before_snapshot(checkpoint);
  if (writing_.overwrite) writing_.overwrite->before_snapshot(checkpoint);
}

void StoreParts::on_complete(CheckpointId checkpoint) {
  parts_->on_complete(checkpoint);
  if (!thread_) return;
  if (checkpoint > committing_) waiting_.insert(checkpoint);
  const auto lock = thread_->lock();
  if (!commit_ && writing_.success) writing_.success->on_written(committing_);
  CheckpointId published = 0;
  while (!commit_ && !waiting_.empty() && parts_->has_published(*waiting_.begin())) published = waiting_.extract(waiting_.begin()).value();
  if (published != 0) {
    commit_ = commit_of(published);
    committing_ = published;
    thread_->notify();
  }
  if (commit_ || !waiting_.empty()) still_publishing(*context_);
}

StoreParts::Commit StoreParts::commit_of(CheckpointId checkpoint) {
  if (writing_.overwrite) {
    const bool has_begun = committing_ != 0 && writing_.overwrite->is_due(committing_);
    if (has_begun || !writing_.overwrite->is_due(checkpoint)) return nullptr;
    return [overwrite = *writing_.overwrite](TableDirectory& directory) { overwrite.commit(directory); };
  }
  std::vector<std::string> files;
  for (const std::string& folder : writing_.success->due(checkpoint))
    files.push_back(parts_->folder_of(folder) + "/" + writing_.success->name());
  if (files.empty()) return nullptr;
  return [files, &options = writing_.options, &stop = thread_->stop()](TableDirectory& directory) {
    if (files.size() == 1) return directory.write(files.front(), "");
    ConnectionPool<TableDirectory> directories([&] { return store_directory_of(options, stop); });
    RequestPool requests;
    auto writes = mapped(files, [&](const std::string& file) { return requests.submit([&] { directories.lease()->write(file, ""); }); });
    for (std::future<void>& write : writes) write.get();
  };
}

void StoreParts::serve(ServerThread& thread) {
  thread.end_checking();  // the uploader reports a server that is unreachable at the start
  for (auto lock = thread.lock(); thread.await(lock, [&] { return commit_ != nullptr; }); lock.lock()) {
    lock.unlock();
    commit_(*directory_);
    lock.lock();
    commit_ = nullptr;
    lock.unlock();
    thread.answered();
  }
}

void StoreParts::finish() {
  parts_->close_all();
  if (writing_.success) writing_.success->finish();
  if (writing_.overwrite) writing_.overwrite->finish();
}

}  // namespace weir::rows
