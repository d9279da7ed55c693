// Types that all modules use. This file is not served.
type Child = import('./base/dom.js').Child;
type Component<P> = import('./base/dom.js').Component<P>;
type Watched<T> = import('./base/api.js').Watched<T>;
type Action = import('./actions/action.js').Action;
type Input = { target: HTMLInputElement };

// The JSON of /api/v1, as far as the page reads it. GET /api/v1/openapi.json describes each field.
declare namespace Api {
  /** A count that may exceed 2^53; it is then a `Digits`. */
  type Count = number | { text: string };

  interface Server {
    token_required: boolean; authorized: boolean; kind?: 'cluster' | 'program'; version?: string; node?: string; page?: string;
    features?: string[]; user?: string; role?: 'reader' | 'developer' | 'admin';
  }
  interface Health {
    level: string; cause?: string; sentence: string; since_ms?: number; facts: string[]; advice?: string;
    vertex?: number; operator_name?: string; task?: number; node?: string; mark?: string; headroom?: number; message_in?: string;
  }
  interface TimeShares { busy: number; cpu_wait: number; backpressured: number; disk: number; external: number; idle: number }
  interface Lag { records?: number; seconds?: number; catch_up_s?: number }
  interface Rates {
    read_per_s?: number; written_per_s?: number; late_per_s?: number; lag?: Lag; state_bytes?: number;
    latency_ms?: { p50: number; p99: number; p999: number };
  }
  interface Metric {
    name: string; kind: string; task?: number; count?: Count; value?: number; sum?: number; buckets?: { up_to?: number; count: number }[];
  }
  interface OperatorMetrics { name: string; records_late?: number; metrics: Metric[] }
  interface Checkpoint { id: number; kind: string; attempt: number; completed_ms: number; bytes: number; duration_ms?: number }
  interface Option { name: string; kind?: string; help?: string; value?: string; default_value?: string; choices?: string[] }
  interface Job {
    id: number; name: string; status: string; message: string; bundle: string; options: Record<string, string>;
    parallelism: number; key_groups: number; attempt: number; restarts: number; submitted_ms: number; ended_ms?: number;
    newest_checkpoint?: Checkpoint; from_savepoint?: string; savepoint?: string;
    live_savepoint?: { directory: string; status: string; message: string };
    upload?: { checkpoint?: number; behind_since_ms?: number; error?: string };
    records_read: number; records_written: number; last_lines: string[]; operators: OperatorMetrics[];
    health?: Health; rates?: Rates; trend?: (number | null)[]; paused?: string[]; live_options?: Option[]; warning?: string;
  }
  interface JobList { jobs: Job[]; now_ms?: number }

  interface Operator {
    name: string; kind: string; in_per_s?: number; out_per_s?: number; time?: number; state_bytes?: number; late_per_s?: number;
    calls?: { per_s: number; mean_ms?: number; under_way: number; capacity: number };
  }
  interface Vertex {
    id: number; name: string; parallelism: number; operators: Operator[]; time?: TimeShares; worst?: { task: number; time: TimeShares };
    in_per_s?: number; out_per_s?: number; state_bytes?: number; watermark_ms?: number; lag?: Lag; hot_key?: { key: string; share: number };
  }
  interface Edge { from: number; to: number; routing: string; stream?: string; records_per_s?: number; bytes_per_s?: number;
    backpressure?: number }
  /** A plan is a flow without metrics. */
  interface Flow { vertices: Vertex[]; edges: Edge[] }

  interface Task {
    id: number; name: string; vertex: number; index: number; node: string; state_bytes: number; watermark_ms?: number;
    records_in: number; records_read: number;
    flow?: {
      time?: TimeShares; in_per_s?: number; out_per_s?: number; lag?: Lag; watermark_holder?: string; bytes_out_per_s?: number;
      queued_batches?: number;
    };
  }
  interface TaskList { tasks: Task[]; now_ms?: number }

  interface CheckpointRun {
    id: number; status: string; triggered_ms: number; duration_ms: number; align_ms?: number; write_ms?: number; commit_ms?: number;
    bytes?: number; new_bytes?: number; last_task?: string; message?: string;
  }
  interface MirrorTable { name: string; state: string; reason?: string; backlog_bytes?: number; dead_letters?: number }
  interface VerifiedTable { name: string; differing_rows: number; repaired_rows: number; keys: string[]; problem?: string }
  interface Verification {
    status: string; ended_ms?: number; tables: number; compared_tables: number; compared_rows: number; findings: VerifiedTable[];
  }
  interface Mirror { name: string; tables: MirrorTable[]; can_verify: boolean; verification?: Verification }
  interface CheckpointList {
    checkpoints: Checkpoint[]; recent?: CheckpointRun[]; interval_ms?: number;
    in_progress?: { id: number; since_ms: number; tasks: number; tasks_stored: number; waits_for?: string };
  }
  interface Change {
    id: number; what: string; status: string; message: string; asked_ms: number; ended_ms?: number; pause_ms?: number;
    moved_bytes: number; nodes: string[]; states: string[]; token?: string; notes: string[];
  }

  interface Event { at_ms: number; kind: string; text: string }
  interface History { from_ms: number; step_ms: number; vertex?: number; series: Record<string, (number | null)[]>; events: Event[] }

  interface Machine {
    up_since_ms: number; cores?: number; cpu?: number; memory_used_bytes?: number; memory_bytes?: number; disk_free_bytes?: number;
    disk_bytes?: number; disk_write_bytes_per_s?: number; network_in_bytes_per_s?: number; network_out_bytes_per_s?: number;
  }
  interface Node {
    id: string; name: string; address: string; http: string; status: string; leader: boolean; slots: number; slots_used: number;
    zone?: string;
    version: string; machine?: Machine; problem?: Health;
  }
  interface NodeList { nodes: Node[]; now_ms?: number }

  interface LogText { level: string; text: string; job_id?: number; job?: string }
  interface Log {
    now_ms: number; silent: string[]; lines: (LogText & { at_ms: number; node: string })[];
    repeated: (LogText & { count: number; first_ms: number; last_ms: number })[];
  }

  interface Note { text: string; code?: string; subject?: string; consent?: string }
  interface Message { message: string; line?: number; column?: number; length?: number; details?: { hint?: string } }
  interface ScriptJob { name: string; bundle?: string; parallelism?: number; checkpoint_interval_ms?: number; savepoint?: string }
  interface Script {
    errors: Message[]; notices: Message[]; placeholders: string[]; printed: string; ddl?: string[];
    jobs: (ScriptJob & { plan: Flow; explain: string; states: { step: string; grows_by: string; until?: string }[] })[];
  }
  interface SqlColumn { name: string; type: string }
  interface CatalogObject {
    name: string;
    kind: string;
    job?: number;
    definition?: string;
    columns: SqlColumn[]
  }
  interface Query { columns: SqlColumn[]; rows: Rows.Cell[][]; cuts: { age_ms: number }[]; notices: string[] }
  interface Preview {
    id?: string; next: number; status: string; message?: string; errors: Message[];
    outputs: { id: number; name: string; columns: SqlColumn[] }[]; rows: { output: number; kind: string; values: Rows.Cell[] }[];
  }
}
