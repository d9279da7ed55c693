#include <weir/shell/child_server.hpp>

#include <future>
#include <list>

#include <sys/socket.h>

#include <weir/base/exception_text.hpp>
#include <weir/base/hash.hpp>
#include <weir/rows/view_rows.hpp>

namespace weir::shell {
namespace {

constexpr Duration kChildRequestTimeout{10'000};
constexpr Duration kChildPoll{200};  // how soon a relay notices that its child is gone

Principal principal_of_owner(const std::string& owner) {
  return owner.empty() ? Principal::administrator() : Principal{owner, AccessRole::Developer};
}

}  // namespace

ChildServer::ChildServer(Descriptor listener, const HttpRoutesOptions& routes, ViewReader& views)
    : listener_(std::move(listener)), catalog_(routes), views_(views), acceptor_([this] { accept_all(); }) {}

ChildServer::~ChildServer() {
  stopping_ = true;
  ::shutdown(listener_.get(), SHUT_RDWR);
  acceptor_.join();
}

/// A connection's future swallows the exception that ends it.
void ChildServer::accept_all() {
  std::list<std::future<void>> connections;
  while (!stopping_) {
    connections.remove_if([](const std::future<void>& one) { return one.wait_for(Duration(0)) == std::future_status::ready; });
    try {
      connections.push_back(
          std::async(std::launch::async, [this](NodeSocket child) { serve(child); }, NodeSocket::accept(listener_).value()));
    } catch (const std::exception&) {  // the process is out of descriptors or threads, and the child will try again
      std::this_thread::sleep_for(kChildPoll);
    }
  }
}

void ChildServer::serve(NodeSocket& child) {
  try {
    const std::string request = child.receive(kChildRequestTimeout).value();
    const std::string body = request.substr(1);
    if (request[0] == 'S') child.send(secret_reply(body));
    if (request[0] == 'O') child.send("O" + links_text(CatalogLinks{.defines = catalog_.objects(principal_of_owner(body))}));
    if (request[0] == 'G') child.send("G" + catalog_.code(body));
    if (request[0] == 'K') child.send("K" + catalog_.store_code(body));
    if (request[0] == 'V') relay_view(child, body);
  } catch (...) {
    child.send("W" + current_exception_text());
  }
}

std::string ChildServer::secret_reply(const std::string& request) const {
  const std::size_t end = request.find('\0');
  const std::string name = request.substr(end + 1);
  const std::optional<std::string> value = catalog_.secret(name, principal_of_owner(request.substr(0, end)));
  return value ? "S" + *value : "Ethere is no secret '" + name + "' that the job's owner may use";
}

std::string ChildServer::current_columns(const SubscribeOrder& order) const {
  const SurveyPtr survey = views_.directory().recent_survey();
  const std::optional<FoundView> found = survey->find(order.schema, order.view);
  return found && !found->job.has_failed ? found->view.columns : "";
}

std::string ChildServer::serving_schema(JobId job, const std::string& view) {
  std::string own = SurveyedJob{job}.schema();
  if (!current_columns({.schema = own, .view = view}).empty()) return own;
  const SurveyPtr survey = views_.directory().recent_survey();
  for (const SurveyedJob& other : survey->jobs) {
    if (other.id > job && !other.has_failed && other.view(view) != nullptr && catalog_.succeeds(other.id, job)) return other.schema();
  }
  return own;
}

/// A subscription continues when columns are renamed, but the source finds its columns by name. So a position is valid only for the same
/// columns, and the connection ends when they change.
void ChildServer::relay_view(NodeSocket& child, const std::string& request) {
  const std::size_t first = request.find(' ');
  const std::size_t second = request.find(' ', first + 1);
  const std::string job = request.substr(0, first);
  const std::string position = request.substr(first + 1, second - first - 1);
  const std::string view = request.substr(second + 1);
  SubscribeOrder order{.schema = serving_schema(std::stoull(job), view), .view = view, .resets = true};
  const std::string columns = current_columns(order);
  if (columns.empty()) throw Failure("job " + job + " is not running; start it, or upgrade this job to read the view of another");
  const std::string prefix = std::to_string(hash_bytes(columns)) + ":";
  if (position.starts_with(prefix)) order.after = position.substr(prefix.size());
  const std::unique_ptr<Subscription> subscription = Subscription::open(views_, order).or_throw();
  if (rows::packed_columns(subscription->fields()) != columns) return;
  child.send("F" + columns);
  while (!stopping_ && !child.receive(Duration(0))) {
    const ChangePage page = subscription->next(kChildPoll).or_throw();
    if (!page.notice.empty()) child.send("W" + page.notice);
    if (page.kind == ChangePage::Kind::Reset) child.send("R");
    if (page.kind == ChangePage::Kind::Changes) child.send("C" + page.rows);
    if (page.kind == ChangePage::Kind::Changes) continue;
    if (current_columns(order) != columns) return;
    if (page.kind == ChangePage::Kind::Progress) child.send("P" + prefix + page.position);
  }
}

}  // namespace weir::shell
