#include <weir/sql/system_tables.hpp>

namespace weir::sql {
namespace {

constexpr SystemTable kSystemTables[] = {
    {"pg_namespace", 2615, "oid:oid nspname:name nspowner:oid=10 nspacl:_text"},
    {"pg_class", 1259,
     "oid:oid relname:name relnamespace:oid reltype reloftype relowner=10 relam relfilenode reltablespace relpages:int4 "
     "reltuples:float4=-1 relallvisible:int4 reltoastrelid:oid relhasindex:bool relisshared relpersistence:char=p relkind "
     "relnatts:int2 relchecks relhasrules:bool relhastriggers relhassubclass relrowsecurity relforcerowsecurity relispopulated=t "
     "relreplident:char=d relispartition:bool relrewrite:oid relacl:_text reloptions relpartbound:text"},
    {"pg_attribute", 1249,
     "attrelid:oid attname:name atttypid:oid attstattarget:int4=-1 attlen:int2 attnum attndims:int4 attcacheoff=-1 atttypmod "
     "attbyval:bool attalign:char=i attstorage attcompression= attnotnull:bool atthasdef atthasmissing attidentity:char= attgenerated= "
     "attisdropped:bool attislocal=t attinhcount:int4 attcollation:oid attacl:_text attoptions attfdwoptions"},
    {"pg_type", 1247,
     "oid:oid typname:name typnamespace:oid=11 typowner=10 typlen:int2=-1 typbyval:bool typtype:char=b typcategory=A "
     "typispreferred:bool typisdefined=t typdelim:char=, typrelid:oid typelem typarray typinput:regproc typoutput typreceive typsend "
     "typalign:char=i typstorage=p typnotnull:bool typbasetype:oid typtypmod:int4=-1 typndims typcollation:oid typdefaultbin:text "
     "typdefault typacl:_text"},
    {"pg_database", 1262,
     "oid:oid=5 datname:name=weir datdba:oid=10 encoding:int4=6 datlocprovider:char=c datistemplate:bool datallowconn=t "
     "datconnlimit:int4=-1 dattablespace:oid=1663 datcollate:text=C.utf8 datctype=C.utf8 daticulocale datcollversion datacl:_text"},
    {"pg_tablespace", 1213, "oid:oid=1663 spcname:name=pg_default spcowner:oid=10 spcacl:_text spcoptions"},
    {"pg_roles", 0,
     "rolname:name rolsuper:bool rolinherit=t rolcreaterole rolcreatedb rolcanlogin rolreplication rolconnlimit:int4=-1 "
     "rolpassword:text rolvaliduntil:timestamptz rolbypassrls:bool rolconfig:_text oid:oid"},
    {"pg_settings", 0,
     "name:text setting unit category short_desc extra_desc context vartype=string source min_val max_val enumvals:_text boot_val:text "
     "reset_val"},
    {"pg_am", 2601, "oid:oid amname:name amhandler:regproc amtype:char"},
    {"pg_collation", 3456,
     "oid:oid=100 collname:name=default collnamespace:oid=11 collowner=10 collprovider:char=d collisdeterministic:bool=t "
     "collencoding:int4=-1 collcollate:text collctype colliculocale"},
    {"pg_get_keywords", 0, "word:text catcode:char=R catdesc:text=reserved"},
    {"pg_proc", 1255,
     "oid:oid proname:name pronamespace:oid=11 proowner=10 prolang procost:float4 prorows provariadic:oid prokind:char=f "
     "prosecdef:bool proleakproof proisstrict proretset provolatile:char=i proparallel=s pronargs:int2 pronargdefaults prorettype:oid "
     "proargtypes:_oid={} proallargtypes proargmodes:_char proargnames:_text proargdefaults:text prosrc probin proconfig:_text proacl"},
    {"weir_relations", 0, "oid:oid job:int8"},

    // Weir has none of these objects.
    {"pg_attrdef", 2604, "oid:oid adrelid adnum:int2 adbin:text"},
    {"pg_auth_members", 1261, "roleid:oid member grantor admin_option:bool"},
    {"pg_available_extensions", 0, "name:name default_version:text comment"},
    {"pg_constraint", 2606,
     "oid:oid conname:name connamespace:oid contype:char condeferrable:bool condeferred convalidated conrelid:oid contypid conindid "
     "conparentid confrelid confupdtype:char confdeltype confmatchtype conislocal:bool coninhcount:int4 connoinherit:bool conkey:_int2 "
     "confkey conbin:text"},
    {"pg_default_acl", 826, "oid:oid defaclrole defaclnamespace defaclobjtype:char defaclacl:_text"},
    {"pg_depend", 2608, "classid:oid objid objsubid:int4 refclassid:oid refobjid refobjsubid:int4 deptype:char"},
    {"pg_description", 2609, "objoid:oid classoid objsubid:int4 description:text"},
    {"pg_enum", 3501, "oid:oid enumtypid enumsortorder:float4 enumlabel:name"},
    {"pg_event_trigger", 3466, "oid:oid evtname:name evtevent evtowner:oid evtfoid evtenabled:char evttags:_text"},
    {"pg_extension", 3079, "oid:oid extname:name extowner:oid extnamespace extrelocatable:bool extversion:text"},
    {"pg_foreign_data_wrapper", 2328, "oid:oid fdwname:name fdwowner:oid fdwhandler fdwvalidator fdwacl:_text fdwoptions"},
    {"pg_foreign_server", 1417, "oid:oid srvname:name srvowner:oid srvfdw srvtype:text srvversion srvacl:_text srvoptions"},
    {"pg_foreign_table", 3118, "ftrelid:oid ftserver ftoptions:_text"},
    {"pg_index", 2610,
     "indexrelid:oid indrelid indnatts:int2 indnkeyatts indisunique:bool indnullsnotdistinct indisprimary indisexclusion indimmediate "
     "indisclustered indisvalid indisready indislive indisreplident indkey:_int2 indcollation:_oid indclass indoption:_int2 "
     "indexprs:text indpred"},
    {"pg_indexes", 0, "schemaname:name tablename indexname tablespace indexdef:text"},
    {"pg_inherits", 2611, "inhrelid:oid inhparent inhseqno:int4 inhdetachpending:bool"},
    {"pg_language", 2612, "oid:oid lanname:name lanowner:oid lanispl:bool lanpltrusted"},
    {"pg_opclass", 2616, "oid:oid opcmethod opcname:name opcnamespace:oid opcintype opcdefault:bool"},
    {"pg_partitioned_table", 3350, "partrelid:oid partstrat:char partnatts:int2 partattrs:_int2"},
    {"pg_policies", 0, "schemaname:name tablename policyname permissive:text roles:_name cmd:text qual with_check"},
    {"pg_policy", 3256, "oid:oid polname:name polrelid:oid polcmd:char polpermissive:bool polroles:_oid polqual:text polwithcheck"},
    {"pg_publication", 6104, "oid:oid pubname:name pubowner:oid puballtables:bool pubinsert pubupdate pubdelete pubtruncate pubviaroot"},
    {"pg_publication_namespace", 6237, "oid:oid pnpubid pnnspid"},
    {"pg_publication_rel", 6106, "oid:oid prpubid prrelid prqual:text prattrs:_int2"},
    {"pg_range", 3541, "rngtypid:oid rngsubtype rngmultitypid rngcollation"},
    {"pg_rewrite", 2618, "oid:oid rulename:name ev_class:oid ev_type:char ev_enabled is_instead:bool"},
    {"pg_sequence", 2224, "seqrelid:oid seqtypid seqstart:int8 seqincrement seqmax seqmin seqcache seqcycle:bool"},
    {"pg_sequences", 0, "schemaname:name sequencename sequenceowner start_value:int8 min_value max_value increment_by last_value"},
    {"pg_shdescription", 2396, "objoid:oid classoid description:text"},
    {"pg_stat_user_tables", 0, "relid:oid schemaname:name relname n_live_tup:int8 n_dead_tup"},
    {"pg_stat_wal_receiver", 0, "pid:int4 status:text"},
    {"pg_statistic_ext", 3381, "oid:oid stxrelid stxname:name stxnamespace:oid stxowner stxstattarget:int4 stxkeys:_int2 stxkind:_char"},
    {"pg_trigger", 2620, "oid:oid tgrelid tgparentid tgname:name tgfoid:oid tgtype:int2 tgenabled:char tgisinternal:bool tgconstraint:oid"},
    {"information_schema.table_constraints", 0,
     "constraint_catalog:name constraint_schema constraint_name table_catalog table_schema table_name constraint_type:text "
     "is_deferrable initially_deferred"},
    {"information_schema.key_column_usage", 0,
     "constraint_catalog:name constraint_schema constraint_name table_catalog table_schema table_name column_name "
     "ordinal_position:int4 position_in_unique_constraint"},
    {"information_schema.constraint_column_usage", 0,
     "table_catalog:name table_schema table_name column_name constraint_catalog constraint_schema constraint_name"},
    {"information_schema.referential_constraints", 0,
     "constraint_catalog:name constraint_schema constraint_name unique_constraint_catalog unique_constraint_schema "
     "unique_constraint_name match_option:text update_rule delete_rule"},
    {"information_schema.check_constraints", 0, "constraint_catalog:name constraint_schema constraint_name check_clause:text"},
    {"information_schema.sequences", 0, "sequence_catalog:name sequence_schema sequence_name data_type:text start_value increment"},
    {"information_schema.triggers", 0,
     "trigger_catalog:name trigger_schema trigger_name event_manipulation:text event_object_catalog:name event_object_schema "
     "event_object_table action_condition:text action_statement action_orientation action_timing"},
    {"information_schema.parameters", 0,
     "specific_catalog:name specific_schema specific_name ordinal_position:int4 parameter_mode:text parameter_name data_type udt_name"},
    {"information_schema.routines", 0,
     "specific_catalog:name specific_schema specific_name routine_catalog routine_schema routine_name routine_type:text data_type "
     "routine_definition"},

    // Views.
    {"pg_user", 0,
     "SELECT rolname AS usename, oid AS usesysid, rolcreatedb AS usecreatedb, rolsuper AS usesuper, rolreplication AS userepl, "
     "rolbypassrls AS usebypassrls FROM pg_roles"},
    {"pg_tables", 0,
     "SELECT nspname AS schemaname, relname AS tablename, pg_get_userbyid(relowner) AS tableowner, NULL::name AS tablespace, "
     "relhasindex AS hasindexes, relhasrules AS hasrules, relhastriggers AS hastriggers, relrowsecurity AS rowsecurity FROM pg_class "
     "JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'r'"},
    {"pg_views", 0,
     "SELECT nspname AS schemaname, relname AS viewname, pg_get_userbyid(relowner) AS viewowner, NULL::text AS definition FROM "
     "pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'v'"},
    {"pg_matviews", 0,
     "SELECT nspname AS schemaname, relname AS matviewname, pg_get_userbyid(relowner) AS matviewowner, NULL::name AS tablespace, "
     "relhasindex AS hasindexes, relispopulated AS ispopulated, NULL::text AS definition FROM pg_class JOIN pg_namespace n ON n.oid = "
     "relnamespace WHERE relkind = 'm'"},
    {"information_schema.character_sets", 0, "SELECT 'UTF8'::name AS character_set_name"},
    {"information_schema.schemata", 0,
     "SELECT current_catalog AS catalog_name, nspname AS schema_name, pg_get_userbyid(nspowner) AS schema_owner FROM pg_namespace"},
    {"information_schema.tables", 0,
     "SELECT current_catalog AS table_catalog, nspname AS table_schema, relname AS table_name, CASE relkind WHEN 'r' THEN 'BASE TABLE' "
     "ELSE 'VIEW' END AS table_type, nullif(job, 0) AS job, 'NO' AS is_insertable_into, 'NO' AS is_typed FROM pg_class JOIN "
     "weir_relations USING (oid) JOIN pg_namespace n ON n.oid = relnamespace"},
    {"information_schema.views", 0,
     "SELECT *, NULL::text AS view_definition, 'NONE' AS check_option, 'NO' AS is_updatable FROM information_schema.tables WHERE "
     "table_type = 'VIEW'"},
    {"information_schema.columns", 0,
     "SELECT current_catalog AS table_catalog, nspname AS table_schema, relname AS table_name, attname AS column_name, attnum::int AS "
     "ordinal_position, NULL::text AS column_default, CASE WHEN attnotnull THEN 'NO' ELSE 'YES' END AS is_nullable, CASE typelem WHEN "
     "0 THEN format_type(atttypid, NULL) ELSE 'ARRAY' END AS data_type, NULL::int AS character_maximum_length, NULL::int AS "
     "character_octet_length, CASE WHEN typname = 'numeric' THEN atttypmod / 65536 WHEN typname = 'float4' THEN 24 WHEN typname = "
     "'float8' THEN 53 WHEN typcategory = 'N' THEN 8 * typlen END AS numeric_precision, CASE WHEN typname = 'numeric' THEN 10 WHEN "
     "typcategory = 'N' THEN 2 END AS numeric_precision_radix, CASE WHEN typname = 'numeric' THEN atttypmod % 65536 - 4 WHEN typname "
     "LIKE 'int_' THEN 0 END AS numeric_scale, CASE WHEN typname = 'date' THEN 0 WHEN typcategory IN ('D', 'T') THEN "
     "coalesce(nullif(atttypmod, -1), 6) END AS datetime_precision, NULL::name AS character_set_name, NULL::name AS collation_name, "
     "NULL::name AS domain_schema, NULL::name AS domain_name, current_catalog AS udt_catalog, 'pg_catalog'::name AS udt_schema, "
     "typname AS udt_name, 'NO' AS is_identity, NULL::text AS identity_generation, 'NEVER' AS is_generated, NULL::text AS "
     "generation_expression, 'NO' AS is_updatable, atttypid::int8 AS type_oid, atttypmod::int8 AS type_modifier, NULL::text AS "
     "interval_type, NULL::name AS collation_schema, attnum::text AS dtd_identifier, NULL::text AS identity_start FROM pg_attribute JOIN "
     "pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace JOIN pg_type t ON t.oid = atttypid ORDER BY 2, 3, 5"},
};

}  // namespace

std::span<const SystemTable> system_tables() { return kSystemTables; }

}  // namespace weir::sql
