#include <weir/state/run_reader.hpp>

#include <weir/state/change_bytes.hpp>

namespace weir::lsm {

void RunReader::read(std::span<const SortedRun> runs, std::span<KeyRead> reads) {
  constexpr std::size_t kKeptBufferBytes = 1 << 20;
  searches_.clear();
  for (KeyRead& read : reads) {
    if (!read.is_done()) searches_.push_back({&read, runs.size()});
  }
  // Further rounds are needed for keys with merge operands, and after a false positive of a filter.
  while (!searches_.empty()) {
    find_files(runs);
    std::erase_if(searches_, [](const Search& search) { return search.file == nullptr; });
    read_blocks();
    std::erase_if(searches_, [](const Search& search) { return search.read->is_done(); });
  }
  for (KeyRead& read : reads) read.finish();
  if (buffer_.size() > kKeptBufferBytes) buffer_ = std::vector<char>();
}

/// Probes one run at a time, so that the filter lines of all keys are prefetched together.
void RunReader::find_files(std::span<const SortedRun> runs) {
  for (Search& search : searches_) search.file = nullptr;
  for (std::size_t run = runs.size(); run-- > 0;) {
    probed_.clear();
    for (Search& search : searches_) {
      if (search.file != nullptr || search.runs_left <= run) continue;
      search.runs_left = run;
      search.file = runs[run].file_of(search.read->key());
      if (search.file == nullptr) continue;
      search.file->prefetch_filter(search.read->hash());
      probed_.push_back(&search);
    }
    for (Search* search : probed_) {
      if (!search->file->may_have(search->read->hash())) search->file = nullptr;
    }
  }
}

void RunReader::read_blocks() {
  prefetched_.clear();
  const Search* in_buffer = nullptr;
  for (Search& search : searches_) {
    search.block = search.file->block_of(search.read->key());
    if (in_buffer != nullptr && in_buffer->file == search.file && in_buffer->block == search.block) {
      search_changes(search);
      continue;
    }
    in_buffer = search.file->read_or_ask_for(search.block, buffer_for(search)) ? &search : nullptr;
    if (in_buffer != nullptr) search_buffer(search);
    else prefetched_.push_back(&search);
  }
  // In reverse order: when the last block has arrived, most others have too, so the thread blocks only once.
  for (auto search = prefetched_.rbegin(); search != prefetched_.rend(); ++search) {
    (*search)->file->read((*search)->block, buffer_for(**search));
    search_buffer(**search);
  }
}

std::span<char> RunReader::buffer_for(const Search& search) {
  const std::size_t bytes = search.file->bytes_of(search.block, search.block + 1);
  if (bytes > buffer_.size()) buffer_ = std::vector<char>(bytes);
  return std::span(buffer_).first(bytes);
}

void RunReader::search_buffer(const Search& search) {
  std::string_view block(buffer_.data(), buffer_.size());
  changes_ = search.file->take_block(search.block, block);
  search_changes(search);
}

void RunReader::search_changes(const Search& search) const {
  const std::uint64_t head = head_of_key(search.read->key());
  for (std::string_view rest = changes_; !rest.empty();) {
    const ChangeEntry entry = take_change(rest);
    const std::uint64_t found = head_of_key(entry.key);
    if (found > head) return;
    if (found < head || is_key_before(entry.key, search.read->key())) continue;
    if (entry.key == search.read->key()) search.read->take_older(entry);
    return;
  }
}

}  // namespace weir::lsm
