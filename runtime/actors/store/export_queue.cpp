#include <weir/actors/export_queue.hpp>

#include <utility>

namespace weir {

void ExportQueue::add(Request request) {
  next_ = std::move(request);
  if (!running_) begin();
}

void ExportQueue::begin() {
  running_ = std::exchange(next_, std::nullopt);
  export_ = std::make_shared<SavepointExport>(running_->manifest, running_->directory, scratch_);
  go_on();
}

void ExportQueue::go_on() {
  if (next_) return begin();
  if (auto names = export_->next(); !names.empty()) return running_->read(std::move(names));
  background_([work = export_] { return work->finish(); }, [this](const Result<void>& done) { end(done); });
}

void ExportQueue::on_parts(const wire::PartsRead& parts) {
  if (!running_) return;
  if (!parts.error.empty()) return end(Error{parts.error});
  background_([work = export_, bytes = parts.parts] { return work->add(bytes); },
              [this](const Result<void>& added) {
                if (running_) added ? go_on() : end(added);
              });
}

void ExportQueue::end(const Result<void>& done) {
  if (!running_) return;
  if (next_) return begin();
  running_->answer({done ? "" : done.error().message, running_->manifest.checkpoint});
  running_.reset();
  export_.reset();
}

}  // namespace weir
