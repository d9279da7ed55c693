// A line of the screen. All text enters through `add`, which neutralizes terminal control characters.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace weir::cli {

enum class TextStyle : std::uint8_t { Plain, Title, Selected, Alarm, Warning };
enum class Colours : std::uint8_t { Off, On };

class ScreenLine {
 public:
  ScreenLine() = default;
  explicit ScreenLine(std::string_view text, TextStyle style = TextStyle::Plain) { add(text, style); }

  ScreenLine& add(std::string_view text, TextStyle style = TextStyle::Plain);
  /// Truncates the line to `columns`.
  void fit(std::size_t columns);

  /// Returns the text without styles or trailing spaces.
  std::string plain() const;
  /// Returns the text with escape codes. With colours off, coloured text is bold instead.
  std::string styled(Colours colours) const;

 private:
  struct Piece {
    std::string text;
    TextStyle style;
  };
  std::vector<Piece> pieces_;
};

using ScreenLines = std::vector<ScreenLine>;

}  // namespace weir::cli
