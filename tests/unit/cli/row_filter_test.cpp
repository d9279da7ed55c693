#include <doctest/doctest.h>

#include <weir/cli/invocation.hpp>
#include <weir/cli/row_filter.hpp>

using weir::cli::RowFilter;

TEST_CASE("a row fits if each named field has its value") {
  const std::string row = R"({"shop":"Cork","zip":"007","price":4.90,"paid":true,"note":null,"buyer":{"id":7},"a.b":"x=y","empty":""})";
  for (const char* condition : {"shop=Cork", "zip=007", "price=4.9", "paid=true", "note=null", "buyer.id=7", "a.b=x=y", "empty="}) {
    CHECK_MESSAGE(RowFilter({condition}).check(row).fits, std::string(condition));
  }
  for (const char* condition : {"shop=cork", "zip=7", "price=4", "price=much", "paid=1", "note=", "buyer=7", "shop.name=Cork"}) {
    CHECK_MESSAGE(!RowFilter({condition}).check(row).fits, std::string(condition));
  }
  CHECK(RowFilter({"shop=Cork", "buyer.id=7", "paid=true"}).check(row).fits);
  CHECK_FALSE(RowFilter({"shop=Bray", "buyer.id=7", "paid=true"}).check(row).fits);
}

TEST_CASE("a field that a row has not is named, also where the row is no object or was cut") {
  for (const char* row : {R"({"shop":"Cork"})", "7", "[1]", R"({"shpo":"Co)"}) {
    CHECK(RowFilter({"shpo=Cork"}).check(row).missing_field == "shpo");
  }
}

TEST_CASE("a condition has a field and an equals sign") {
  CHECK_THROWS_WITH_AS(RowFilter({"Cork"}), "--where expects FIELD=VALUE, not 'Cork'", weir::cli::Misuse);
  CHECK_THROWS_AS(RowFilter({"=Cork"}), weir::cli::Misuse);
}
