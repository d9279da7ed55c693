// The bodies of OpenAI's requests and responses for chat completions and embeddings, which many other servers implement too. Values.
#pragma once

#include <weir/tables/table_options.hpp>

namespace weir::openai {

/// The result for one input text.
struct Output {
  std::vector<std::string> choices = {};  // of a chat completion
  std::vector<float> embedding = {};
};

struct Reply {
  std::vector<Output> outputs;              // one per input
  std::optional<std::int64_t> tokens = {};  // that the request has used, if the server reports them
};

class Protocol {
 public:
  /// Throws TableError.
  explicit Protocol(const rows::TableOptions& options);

  bool embeds() const { return embeds_; }
  /// A chat completion has exactly one input.
  std::string request(const std::vector<std::string_view>& inputs) const;
  Result<Reply> parse(std::string_view response, std::size_t inputs) const;

 private:
  void add_chat_parameters(const rows::TableOptions& options);
  void add_parameter(std::string_view name, std::string_view json);

  bool embeds_ = false;
  std::optional<std::int64_t> dimension_;
  std::string head_;  // a request up to its inputs
};

}  // namespace weir::openai
