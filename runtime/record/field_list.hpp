// Does something with each name in a macro's list of them: WEIR_FIELDS(Type, a, b) is make_field("a", &Type::a), make_field("b", &Type::b).
// The preprocessor has no loops; rescanning a name that a macro leaves behind stands for one. Every source pays for all of WEIR_EXPAND's
// 22 scans, so each scan takes a dozen names, which makes 256 and a few more.
//
// To compilers this is a system's header, only so that they do not list those expansions under an error in a user's list of fields.
#pragma once
#pragma GCC system_header

#define WEIR_PARENS ()
#define WEIR_EXPAND(...) WEIR_EXPAND2(WEIR_EXPAND2(WEIR_EXPAND2(WEIR_EXPAND2(__VA_ARGS__))))
#define WEIR_EXPAND2(...) WEIR_EXPAND1(WEIR_EXPAND1(WEIR_EXPAND1(WEIR_EXPAND1(__VA_ARGS__))))
#define WEIR_EXPAND1(...) __VA_ARGS__

#define WEIR_EACH1(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH2(make, Type, __VA_ARGS__))
#define WEIR_EACH2(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH3(make, Type, __VA_ARGS__))
#define WEIR_EACH3(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH4(make, Type, __VA_ARGS__))
#define WEIR_EACH4(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH5(make, Type, __VA_ARGS__))
#define WEIR_EACH5(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH6(make, Type, __VA_ARGS__))
#define WEIR_EACH6(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH7(make, Type, __VA_ARGS__))
#define WEIR_EACH7(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH8(make, Type, __VA_ARGS__))
#define WEIR_EACH8(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH9(make, Type, __VA_ARGS__))
#define WEIR_EACH9(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH10(make, Type, __VA_ARGS__))
#define WEIR_EACH10(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH11(make, Type, __VA_ARGS__))
#define WEIR_EACH11(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH12(make, Type, __VA_ARGS__))
#define WEIR_EACH12(make, Type, name, ...) make(Type, name) __VA_OPT__(, WEIR_EACH_AGAIN WEIR_PARENS(make, Type, __VA_ARGS__))
#define WEIR_EACH_AGAIN() WEIR_EACH1

#define WEIR_FIELD(Type, field) ::weir::make_field(#field, &Type::field)
#define WEIR_FIELDS(Type, ...) WEIR_EACH1(WEIR_FIELD, Type, __VA_ARGS__)
#define WEIR_SYMBOL(Type, symbol) \
  ::weir::EnumSymbol { #symbol, static_cast<::std::int64_t>(Type::symbol) }
#define WEIR_SYMBOLS(Type, ...) WEIR_EACH1(WEIR_SYMBOL, Type, __VA_ARGS__)
#define WEIR_NAME(Type, name) ::std::string_view(#name)
#define WEIR_NAMES(Type, ...) WEIR_EACH1(WEIR_NAME, Type, __VA_ARGS__)
