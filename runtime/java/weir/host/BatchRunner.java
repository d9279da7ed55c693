package weir.host;

/** Calls a function for the rows of a request. */
interface BatchRunner {
  /** `rest` is what follows the columns of the arguments. */
  void run(int rows, MessageReader rest) throws Throwable;

  void writeResults(MessageWriter answer);
}
