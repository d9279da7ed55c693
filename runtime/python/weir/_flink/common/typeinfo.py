"""The types of a DataStream's elements."""

import dataclasses
from collections.abc import Callable, Iterable
from typing import Any

from weir._flink.api import Api

ARRAYS = ("ListTypeInfo", "BasicArrayTypeInfo", "PrimitiveArrayTypeInfo", "ObjectArrayTypeInfo")


@dataclasses.dataclass(frozen=True, repr=False)
class TypeInformation:
    kind: str  # as PyFlink prints it
    parts: tuple["TypeInformation", ...] = ()  # the types of the fields, of the elements, or of keys and values
    names: tuple[str, ...] = dataclasses.field(default=(), compare=False)  # of a row's fields, if they were given
    digits: tuple[int, int] = dataclasses.field(default=(38, 18), compare=False)  # a decimal's precision and scale in a table
    fraction_digits: int | None = dataclasses.field(default=None, compare=False)  # of a time or timestamp that comes from a table
    is_row_data: bool = dataclasses.field(default=False, compare=False)  # whether Java holds the row as RowData, which prints differently

    def get_field_types(self) -> list["TypeInformation"]:
        return list(self.parts)

    def get_field_names(self) -> list[str]:
        return list(self.names) or [f"f{index}" for index in range(len(self.parts))]

    def get_field_index(self, field_name: str) -> int:
        return self.names.index(field_name) if self.names else -1

    def __repr__(self) -> str:
        listed = ", ".join(map("{}: {}".format, self.names, self.parts) if self.names else map(repr, self.parts))
        if isinstance(self, RowTypeInfo | TupleTypeInfo):
            return f"{self.kind}({listed})"
        return f"{self.kind}<{listed}>" if self.parts else self.kind


def _checked(types: Iterable[Any]) -> tuple[TypeInformation, ...]:
    return tuple(declared(each) for each in types)


class RowTypeInfo(TypeInformation):
    def __init__(
        self, field_types: Iterable[TypeInformation], field_names: Iterable[str] | None = None, *, is_row_data: bool = False
    ) -> None:
        super().__init__("RowTypeInfo", _checked(field_types), tuple(field_names or ()), is_row_data=is_row_data)
        if self.names and len(self.names) != len(self.parts):
            raise ValueError(f"a row type has {len(self.names)} field names, but {len(self.parts)} field types")


class TupleTypeInfo(TypeInformation):
    def __init__(self, field_types: Iterable[TypeInformation]) -> None:
        super().__init__("TupleTypeInfo", _checked(field_types))


PICKLED = TypeInformation("PickledByteArrayTypeInfo")


def declared(given: Any) -> TypeInformation:
    """Interprets an argument such as `output_type`."""
    if isinstance(given, list):
        return RowTypeInfo(given)
    if given is not None and not isinstance(given, TypeInformation):
        raise TypeError(f"expected a type such as Types.STRING(), not {given!r}")
    return given or PICKLED


def _basic(kind: str) -> Callable[[], TypeInformation]:
    return lambda: TypeInformation(kind)


def _array(kind: str) -> Callable[[TypeInformation], TypeInformation]:
    return lambda element_type: TypeInformation(kind, _checked([element_type]))


class Types(Api):
    STRING, CHAR, BOOLEAN, FLOAT, DOUBLE = map(_basic, ("String", "Char", "Boolean", "Float", "Double"))
    BYTE, SHORT, INT, LONG, BIG_INT, BIG_DEC = map(_basic, ("Byte", "Short", "Integer", "Long", "BigInteger", "BigDecimal"))
    SQL_DATE, SQL_TIME, SQL_TIMESTAMP, INSTANT = map(_basic, ("DateTypeInfo", "TimeTypeInfo", "TimestampTypeInfo", "Instant"))
    PICKLED_BYTE_ARRAY = _basic(PICKLED.kind)
    BASIC_ARRAY, PRIMITIVE_ARRAY, OBJECT_ARRAY = map(_array, ARRAYS[1:])
    TUPLE = TupleTypeInfo

    @staticmethod
    def ROW(field_types: Iterable[TypeInformation]) -> RowTypeInfo:
        return RowTypeInfo(field_types)

    @staticmethod
    def ROW_NAMED(field_names: Iterable[str], field_types: Iterable[TypeInformation]) -> RowTypeInfo:
        return RowTypeInfo(field_types, field_names)

    @staticmethod
    def LIST(element_type_info: TypeInformation) -> TypeInformation:
        return _array("ListTypeInfo")(element_type_info)

    @staticmethod
    def MAP(key_type_info: TypeInformation, value_type_info: TypeInformation) -> TypeInformation:
        return TypeInformation("MapTypeInfo", _checked([key_type_info, value_type_info]))


class BasicTypeInfo(Api):
    STRING_TYPE_INFO, CHAR_TYPE_INFO, BOOLEAN_TYPE_INFO = Types.STRING, Types.CHAR, Types.BOOLEAN
    BYTE_TYPE_INFO, SHORT_TYPE_INFO, INT_TYPE_INFO, LONG_TYPE_INFO = Types.BYTE, Types.SHORT, Types.INT, Types.LONG
    FLOAT_TYPE_INFO, DOUBLE_TYPE_INFO, BIG_INT_TYPE_INFO, BIG_DEC_TYPE_INFO = Types.FLOAT, Types.DOUBLE, Types.BIG_INT, Types.BIG_DEC
    INSTANT_TYPE_INFO = Types.INSTANT


STRING, LONG = Types.STRING(), Types.LONG()
BYTES = Types.PRIMITIVE_ARRAY(Types.BYTE())
