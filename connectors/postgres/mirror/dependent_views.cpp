#include <weir/postgres/dependent_views.hpp>

#include <weir/postgres/connection.hpp>

namespace weir::postgres {
namespace {

/// The views that depend on the table `altered`, directly or not, each with the length of the longest path to it.
constexpr const char* kDependentViews = R"(
  WITH RECURSIVE paths (id, depth) AS (
    SELECT altered::oid, 0 UNION
    SELECT r.ev_class, depth + 1 FROM paths JOIN pg_depend d ON d.refobjid = id AND d.refclassid = 'pg_class'::regclass AND
      d.classid = 'pg_rewrite'::regclass JOIN pg_rewrite r ON r.oid = d.objid AND r.ev_class <> id AND r.rulename = '_RETURN'
    WHERE depth < 100)
  SELECT c.oid, c.oid::regclass::text AS name, CASE relkind WHEN 'm' THEN 'MATERIALIZED VIEW' ELSE 'VIEW' END AS kind, relowner, reloptions,
    relispopulated, coalesce(relacl, acldefault('r', relowner)) AS acl
  FROM (SELECT id, max(depth) AS depth FROM paths WHERE depth > 0 GROUP BY id) views JOIN pg_class c ON c.oid = id ORDER BY depth)";

/// The statements that create the view `v`. Default privileges may have been granted to it, so these are revoked first.
constexpr const char* kViewStatements = R"(
  SELECT format('CREATE %s %s %s AS %s %s', v.kind, v.name, 'WITH (' || array_to_string(v.reloptions, ', ') || ')',
    rtrim(pg_get_viewdef(v.oid), ';'), CASE WHEN v.kind <> 'VIEW' THEN 'WITH NO DATA' END)
  UNION ALL SELECT DISTINCT format('REVOKE ALL ON %s FROM %s', v.name, coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'))
    FROM pg_default_acl, aclexplode(defaclacl) WHERE defaclobjtype = 'r'
  UNION ALL SELECT format('GRANT %s %s ON %s TO %s %s', privilege_type, columns, v.name,
      coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'), CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
    FROM (SELECT NULL, v.acl UNION ALL SELECT format('(%I)', attname), attacl FROM pg_attribute WHERE attrelid = v.oid) acls (columns, acl),
      aclexplode(acl)
  UNION ALL SELECT CASE objsubid WHEN 0 THEN format('COMMENT ON %s %s IS %L', v.kind, v.name, description)
      ELSE format('COMMENT ON COLUMN %s.%I IS %L', v.name, attname, description) END
    FROM pg_description LEFT JOIN pg_attribute ON attrelid = objoid AND attnum = objsubid
    WHERE objoid = v.oid AND classoid = 'pg_class'::regclass
  UNION ALL SELECT format('ALTER VIEW %s ALTER %I SET DEFAULT %s', v.name, attname, pg_get_expr(adbin, adrelid))
    FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum WHERE adrelid = v.oid
  UNION ALL SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = v.oid
  UNION ALL SELECT pg_get_ruledef(oid) FROM pg_rewrite WHERE ev_class = v.oid AND rulename <> '_RETURN'
  UNION ALL SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgrelid = v.oid AND NOT tgisinternal
  UNION ALL SELECT format('ALTER %s %s OWNER TO %s', v.kind, v.name, v.relowner::regrole)
  UNION ALL SELECT format('SELECT set_config(''weir.refreshes'', concat(current_setting(''weir.refreshes'', true), %L), true)',
    'REFRESH MATERIALIZED VIEW ' || v.name || '; ') WHERE v.kind <> 'VIEW' AND v.relispopulated)";

/// Runs the statement `s`, one of those above, and names it in an error.
constexpr const char* kCreateView = R"(
  BEGIN EXECUTE s; EXCEPTION WHEN syntax_error_or_access_rule_violation THEN
    RAISE EXCEPTION 'a view does not fit the new columns of %: %, in: %', altered, SQLERRM, left(regexp_replace(s, '\s+', ' ', 'g'), 120)
    USING ERRCODE = SQLSTATE; END;)";

}  // namespace

/// A materialized view is filled only when it has its owner again, so that its functions do not run with the rights of the mirror.
std::string with_recreated_views(const std::string& table, const std::string& statement) {
  const std::string execution = "EXECUTE " + quote_text(statement) + "; ";
  return "DO " + quote_text("DECLARE altered regclass := " + quote_text(table) + "; v record; drops text[]; creations text[]; s text; " +
                            "BEGIN " + execution + "EXCEPTION WHEN feature_not_supported THEN FOR v IN " + kDependentViews +
                            " LOOP drops := format('DROP %s %s', v.kind, v.name) || drops; creations := creations || ARRAY(" +
                            kViewStatements + "); END LOOP; FOREACH s IN ARRAY coalesce(drops, '{}') LOOP EXECUTE s; END LOOP; " +
                            execution + "FOREACH s IN ARRAY coalesce(creations, '{}') LOOP " + kCreateView + " END LOOP; END");
}

std::string refresh_of_recreated_views() {
  return "DO " +
         quote_text(
             "BEGIN EXECUTE coalesce(current_setting('weir.refreshes', true), ''); PERFORM set_config('weir.refreshes', '', true); END");
}

std::string drop_unless_viewed(const std::string& table, const std::string& column, const std::string& unused) {
  const std::string alter = "ALTER TABLE " + table;
  return "DO " + quote_text("BEGIN " + alter + " DROP COLUMN " + column + "; EXCEPTION WHEN dependent_objects_still_exist THEN " + alter +
                            " ALTER COLUMN " + column + " DROP NOT NULL; UPDATE " + table + " SET " + column + " = NULL WHERE " + column +
                            "::text IS NOT NULL; " + alter + " RENAME COLUMN " + column + " TO " + unused + "; END");
}

}  // namespace weir::postgres
