#include <weir/state/index_layout.hpp>

#include <algorithm>

#include <weir/state/part_list.hpp>
#include <weir/state/remote_index.hpp>

namespace weir {

bool EncodedPage::is_reusable() const { return stored.is_reusable() && std::ranges::all_of(packs, &StoredPack::is_reusable); }

void IndexLayout::update(const Manifest& manifest, const ReadPartLists& read) {
  if (read) read_lists(manifest, read);
  ++version_;
  pages_.clear();
  head_ = manifest;
  for (OperatorParts& op : std::exchange(head_.operators, {})) {
    const std::vector<PartReference> parts = std::exchange(op.parts, {});
    head_.operators.push_back(std::move(op));
    for (const PartReference& part : parts) {
      if (read && is_part_list(part.chunk)) place_list(lists_.at(part.chunk), part);
      else place_part(part);
    }
    end_segment();
  }
  std::erase_if(lists_, [&](const NamedList& list) { return list.second.version != version_; });
  if (!lists_.empty()) place_list_chunks();
  drop_unplaced_segments();
}

void IndexLayout::drop_outdated_encodings() {
  for (const auto& [position, page] : pages_) {
    if (page->encoded && !page->encoded->is_reusable()) page->encoded.reset();
  }
}

const Manifest& IndexLayout::parts_of(const Page& page) {
  page_parts_.operators.resize(1);
  std::vector<PartReference>& parts = page_parts_.operators.front().parts;
  std::size_t count = 0;
  codec_.for_each(page.parts, [&](const PartReference& member) {
    if (count == parts.size()) parts.emplace_back();
    PartReference& part = parts[count++] = member;
    if (page.scope) std::tie(part.groups, part.is_inherited) = *page.scope;
  });
  parts.resize(count);
  return page_parts_;
}

void IndexLayout::add_missing(const Page& page, ListedUploadPlan& plan) const {
  const auto root_of = [&](const ChunkId& chunk) {
    if (page.scope) return page.root;
    const auto list = lists_.find(chunk);
    return list == lists_.end() ? chunk : list->second.root;
  };
  codec_.for_each(page.parts, [&](const PartReference& part) {
    if (locations_.find(part.chunk) != nullptr) return;
    ListedUploadPlan::Sizes& sizes = plan.roots[root_of(part.chunk)];
    sizes.emplace_hint(sizes.end(), part.chunk, part.bytes);
  });
}

IndexLayout::NamedList& IndexLayout::list_of(const PartReference& reference) {
  return *lists_.try_emplace(reference.chunk, List{.parts = reference.rows}).first;
}

IndexLayout::Segment& IndexLayout::segment_of(const std::string& parts) {
  const auto [segment, is_new] = segments_.try_emplace(parts);
  if (is_new) codec_.for_each(parts, [&](const PartReference& part) { locations_.reference(part.chunk); });
  return *segment;
}

/// Reads level by level. The lists that a failed call has read are not read again.
void IndexLayout::read_lists(const Manifest& manifest, const ReadPartLists& read) {
  constexpr std::size_t kListsPerRead = 1024;  // of a few KiB each
  WantedLists level;
  for (const OperatorParts& op : manifest.operators) {
    for (const PartReference& part : op.parts) {
      if (is_part_list(part.chunk) && list_of(part).second.version == 0) level.emplace(part.chunk, part.chunk);
    }
  }
  while (!level.empty()) {
    for (auto next = level.begin(); next != level.end();) {
      WantedLists unread;
      for (; next != level.end() && unread.size() < kListsPerRead; ++next) {
        if (lists_.at(next->first).bytes == 0) unread.insert(*next);
      }
      const ChunkContents contents = unread.empty() ? ChunkContents() : read(unread);
      for (const auto& [list, root] : unread) add_members(*lists_.find(list), contents.at(list));
    }
    for (const auto& [list, root] : std::exchange(level, {})) {
      for (const auto& member : lists_.at(list).members) {
        const auto* below = std::get_if<NamedList*>(&member);
        if (below != nullptr && (*below)->second.version == 0) level.emplace((*below)->first, root);
      }
    }
  }
}

void IndexLayout::add_members(NamedList& list, std::span<const std::byte> bytes) {
  const std::vector<PartReference> members = decode_part_list(list.first, bytes).or_throw();
  if (const std::uint64_t found = count_parts(members); found != list.second.parts) {
    throw Failure("part list " + to_text(list.first) + " is corrupt: expected " + std::to_string(list.second.parts) + " parts, found " +
                  std::to_string(found));
  }
  for (auto next = members.begin(); next != members.end();) {
    std::string parts;
    for (; next != members.end() && !is_part_list(next->chunk); ++next) codec_.append(*next, parts);
    if (parts.empty()) list.second.members.emplace_back(&list_of(*next++));
    else list.second.members.emplace_back(&segment_of(parts));
  }
  list.second.bytes = bytes.size();
}

void IndexLayout::place_list(List& list, const PartReference& root) {
  end_segment();
  list.version = version_;
  list.root = root.chunk;
  for (const auto& member : list.members) {
    if (const auto* below = std::get_if<NamedList*>(&member)) place_list((*below)->second, root);
    else place(*std::get<Segment*>(member), std::pair(root.groups, root.is_inherited)).root = root.chunk;
  }
}

void IndexLayout::place_part(const PartReference& part) {
  codec_.append(part, open_segment_);
  if (ends_index_page(part.chunk)) end_segment();
}

void IndexLayout::end_segment() {
  if (!open_segment_.empty()) place(segment_of(open_segment_), std::nullopt);
  open_segment_.clear();
}

IndexLayout::Page& IndexLayout::place(Segment& segment, const Scope& scope) {
  auto& [parts, pages] = segment;
  const auto found = std::ranges::find(pages, scope, &Page::scope);
  Page& page = found != pages.end() ? *found : pages.emplace_front(Page{parts, scope});
  page.version = version_;
  pages_.push_back({head_.operators.size() - 1, &page});
  return page;
}

void IndexLayout::place_list_chunks() {
  head_.operators.emplace_back();
  PartReference part;
  for (const auto& [id, list] : lists_) {
    part.chunk = id;
    part.bytes = list.bytes;
    place_part(part);
  }
  end_segment();
}

void IndexLayout::drop_unplaced_segments() {
  for (auto segment = segments_.begin(); segment != segments_.end();) {
    auto& [parts, pages] = *segment;
    pages.remove_if([&](const Page& page) { return page.version != version_; });
    if (pages.empty()) codec_.for_each(parts, [&](const PartReference& part) { locations_.release(part.chunk); });
    segment = pages.empty() ? segments_.erase(segment) : std::next(segment);
  }
}

}  // namespace weir
