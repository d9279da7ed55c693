// usage: java -cp postgresql.jar JdbcClient.java URL USER PASSWORD
// Lists and queries the view `orders` with the JDBC driver.
import java.math.BigDecimal;
import java.sql.*;
import java.util.TreeSet;

public class JdbcClient {
  /** Prints the given columns, or all. */
  static void show(ResultSet rows, String... columns) throws SQLException {
    while (rows.next()) {
      for (String column : columns) System.out.print(rows.getString(column) + "|");
      for (int i = 1; columns.length == 0 && i <= rows.getMetaData().getColumnCount(); ++i) System.out.print(rows.getObject(i) + "|");
      System.out.println();
    }
  }

  static void list(Connection connection) throws SQLException {
    DatabaseMetaData about = connection.getMetaData();
    System.out.println(about.getCatalogs().next() + " " + connection.getSchema() + " " + about.getMaxColumnNameLength());
    System.out.println(about.getDefaultTransactionIsolation() + " " + (about.getSQLKeywords() != null) + " " + connection.isValid(5));
    show(about.getSchemas(), "TABLE_SCHEM");
    show(about.getTables(null, "public", "%", null), "TABLE_NAME", "TABLE_TYPE", "REMARKS");
    show(about.getColumns(null, "public", "orders", "%"), "COLUMN_NAME", "DATA_TYPE", "TYPE_NAME", "COLUMN_SIZE", "DECIMAL_DIGITS");
    show(about.getPrimaryKeys(null, "public", "orders"));
    show(about.getImportedKeys(null, "public", "orders"));
    show(about.getIndexInfo(null, "public", "orders", false, true));
    show(about.getBestRowIdentifier(null, "public", "orders", 0, true));
    show(about.getFunctions(null, "public", "%"));
    show(about.getProcedures(null, "public", "%"));
    show(about.getUDTs(null, "public", "none", null));
    about.getTablePrivileges(null, "public", "%");
    TreeSet<String> types = new TreeSet<>();
    for (ResultSet rows = about.getTypeInfo(); rows.next();) {
      if (rows.getString(1).matches("_?(int[248]|text|numeric|timestamptz)")) types.add(rows.getString(1) + rows.getInt(2));
    }
    System.out.println(types);
  }

  static void query(Connection connection) throws SQLException {
    connection.setAutoCommit(false);
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    PreparedStatement statement =
        connection.prepareStatement("SELECT * FROM orders WHERE qty = ANY(?) AND price < ? AND ts > ? AND shop <> ? ORDER BY id LIMIT ?");
    for (int i = 1; i <= 5; ++i) System.out.println(statement.getParameterMetaData().getParameterTypeName(i));
    statement.setFetchSize(2);
    for (int i = 0; i < 7; ++i) { // from the sixth on, the values are binary
      statement.setArray(1, connection.createArrayOf("int4", new Integer[] {4, 5, 7}));
      statement.setBigDecimal(2, new BigDecimal("12.565"));
      statement.setTimestamp(3, Timestamp.valueOf("2026-03-01 01:00:00"));
      statement.setString(4, "it's");
      statement.setInt(5, i);
      show(statement.executeQuery());
    }
    ResultSetMetaData columns = statement.getMetaData();
    for (int i = 1; i <= columns.getColumnCount(); ++i) System.out.println(columns.getColumnTypeName(i) + " " + columns.getScale(i));
    connection.commit();
  }

  public static void main(String[] words) throws Exception {
    try (Connection connection = DriverManager.getConnection(words[0], words[1], words[2])) {
      list(connection);
      query(connection);
    }
  }
}
