// What the search knows about English and about the terms of stream processing. ranking.js uses it.
globalThis.manual_vocabulary = {
  /** Words that phrase a question without naming its subject, in addition to lunr's stop words. */
  fillers: new Set(`weir use using used work works need want way make happen happens possible handle handled handles handling support
    supports supported mean means called please s t m doesn isn don won vs versus best recommended example examples
    specify define implement do doing keeps never really just gets getting goes much via instead already`.split(/\s+/)),

  /** Words that often occur in a question without being its subject. They count less. */
  weak: `flink job data set run running add see find new one two value apache stream create change configure enable view
    available`.split(/\s+/),

  /** Different spellings of one term. They are replaced in the pages and in the query. */
  spellings: [
    [/\bpostgres\b/g, 'postgresql'], [/\btime[ -]to[ -]live\b/g, 'ttl'], [/\bback[ -]pressure/g, 'backpressure'],
    [/\bchange data capture\b/g, 'cdc'], [/\bcomplex event processing\b/g, 'cep'], [/\buser[ -]defined\b/g, 'udf'],
    [/\bk8s\b/g, 'kubernetes'], [/\bdedupe?\b/g, 'deduplicate'], [/\bc\+\+/g, 'cpp'], [/\basync\b/g, 'asynchronous'],
    [/\bi\/o\b/g, 'io'], [/\bmax\b/g, 'maximum'], [/\btimezone/g, 'time zone'], [/\bout[ -]of[ -]memory\b|\boutofmemory\w*/g, 'oom memory'],
    [/\bevent[ -]time\b|\browtime\b/g, 'eventtime time'],
    [/\b(task|job) manager/g, '$1manager'], [/\b(save|check) point/g, '$1point'], [/\bauto[ -]scal/g, 'autoscal'],
    [/\bdeployments?\b/g, 'deploy'], [/\brecovery\b/g, 'recover'], [/\bfailures?\b/g, 'fail'], [/\bconversions?\b/g, 'convert'],
    [/\blate[ -](arriving )?(event|record|row|element|message)s?\b/g, 'late data'], [/\bset up\b|\bsetup\b/g, 'start'],
    [/\b(never|not|\w+n't) (fir|trigger|emit|clos|produc)\w*|\bno (output|results)\b/g, '$& nooutput'],
    [/\bconf(ig)?\b/g, 'configuration'], [/\borderness\b/g, 'order'], [/\bwritten\b/g, 'write'], [/\bkept\b/g, 'keep'],
    [/\bnot (to )?use\b/g, 'drawbacks'],
    // The stemmer would confuse these words with EXCEPT and with "custom".
    [/\bexceptions?\b/g, 'error'], [/\bcustomers?\b/g, 'buyer'],
  ],

  /** A word on the left also finds the words on the right, which count less than the word itself. */
  synonyms: `
    expire expiry retention cleanup clean purge: ttl
    event message element: record row
    record: row message
    row: record
    field: column
    multiple many: several
    ssl mtls https encrypt encryption: tls
    auth login: authentication
    pyflink: python
    datastream: cpp
    corrupt broken invalid poison malformed unparsable unparseable: bad malformed
    ignore discard: skip drop
    consume consumer load ingest: read source
    produce producer publish send save: write sink
    source: read
    sink: write
    read: source
    write: sink
    parse convert: cast convert
    crash die: fail
    resume recover: restore
    scale: rescale
    kill terminate: cancel stop
    remove delete: drop delete remove
    hop hopping: sliding
    big bigger huge: large larger
    tiny: small
    latest newest: last latest
    folder: directory
    ram: memory
    machine: node
    db: database
    update: upsert
    increase decrease: change rescale
    stuck stall: stuck advance`,
};
