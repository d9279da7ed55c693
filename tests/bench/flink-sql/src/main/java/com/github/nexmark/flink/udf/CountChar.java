package com.github.nexmark.flink.udf;

import org.apache.flink.table.annotation.DataTypeHint;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.functions.ScalarFunction;

/** The function that Nexmark's q14 names: how often the first byte of `letter` is in a text. */
public final class CountChar extends ScalarFunction {
  public long eval(@DataTypeHint("STRING") StringData text, @DataTypeHint("STRING") StringData letter) {
    if (text == null) return 0;
    byte wanted = letter.toBytes()[0];
    long count = 0;
    for (byte each : text.toBytes()) count += each == wanted ? 1 : 0;
    return count;
  }
}
