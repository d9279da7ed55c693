#include <weir/operators/model.hpp>

#include <array>
#include <cerrno>

#include <fcntl.h>
#include <sys/stat.h>

#include <weir/base/descriptor.hpp>
#include <weir/base/file_failure.hpp>
#include <weir/base/text.hpp>
#include <weir/operators/onnx_model.hpp>
#include <weir/operators/xgboost_model.hpp>

namespace weir {
namespace {

/// An unsupported file format that users may mistake for a model, recognised by its first bytes.
struct ForeignFormat {
  std::string_view start;
  std::string_view what;
};
constexpr std::array<ForeignFormat, 7> kForeignFormats{{
    {"\x80", "a Python pickle"},
    {"PK\x03\x04", "a zip archive, as PyTorch and Keras save them"},
    {"\x89HDF", "an HDF5 file"},
    {"\x1f\x8b", "compressed by gzip"},
    {"binf", "in XGBoost's old binary format"},
    {"tree\n", "a LightGBM model"},
    {"version https://git-lfs", "a Git LFS pointer"},
}};

ModelFormat format_of(std::string_view bytes) {
  if (bytes.empty()) throw Failure("it is empty");
  for (const ForeignFormat& foreign : kForeignFormats) {
    if (!bytes.starts_with(foreign.start)) continue;
    throw Failure("it is " + std::string(foreign.what) + "; export the model to ONNX, or save it with XGBoost's save_model('model.ubj')");
  }
  const std::size_t first = bytes.find_first_not_of(" \t\r\n");
  return first != std::string_view::npos && bytes[first] == '{' ? ModelFormat::Xgboost : ModelFormat::Onnx;
}

}  // namespace

void ModelValues::mark_absent() {
  absent.resize(size());
  absent.back() = 1;
}

void ModelRows::skip(std::size_t row) {
  skipped.resize(size);
  skipped[row] = 1;
}

std::unique_ptr<Model> load_model(std::string_view bytes, const ModelSignature& signature) {
  if (bytes.size() > kLargestModelBytes) throw Failure("it is larger than " + bytes_text(kLargestModelBytes));
  if (format_of(bytes) == ModelFormat::Xgboost) {
    if (signature.format == ModelFormat::Onnx) throw Failure("it is XGBoost's JSON or UBJSON, not ONNX");
    return load_xgboost_model(bytes, signature);
  }
  if (signature.format == ModelFormat::Xgboost) throw Failure("it is not an XGBoost model in JSON or UBJSON");
  return load_onnx_model(bytes, signature);
}

std::string read_model_file(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));  // a pipe would block
  struct stat status{};
  if (!file.valid() || ::fstat(file.get(), &status) != 0) throw_file_failure("read", path, errno);
  if (!S_ISREG(status.st_mode)) throw PermanentFailure("it is not a regular file");
  const auto size = static_cast<std::uint64_t>(status.st_size);
  if (size > kLargestModelBytes)
    throw PermanentFailure("the size limit for a model is " + bytes_text(kLargestModelBytes) + ", but it has " + bytes_text(size));
  std::string bytes(size, '\0');
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t got = ::read(file.get(), bytes.data() + done, bytes.size() - done);
    if (got < 0 && errno != EINTR) throw_file_failure("read", path, errno);
    if (got == 0) bytes.resize(done);
    if (got > 0) done += static_cast<std::size_t>(got);
  }
  return bytes;
}

}  // namespace weir
