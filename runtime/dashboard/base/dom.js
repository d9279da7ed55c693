// Renders the page. A view is a function that describes elements with h(); each redraw calls the views again and changes only what
// differs, so focus, selection, scroll position and typed input survive. Text becomes text nodes and is never parsed as HTML.

/**
 * Attributes by their HTML names; `false`, `null` and `undefined` leave one out (`aria-*` takes booleans). These are special:
 * - `key` identifies an entry of a list.
 * - `style` is an object with CSS names: `{ 'flex-grow': 2, left: '3px' }`.
 * - `onclick` and the like get the event. A redraw follows, and another when a returned promise settles. A form never navigates.
 * - `value` of a text field is written only when it differs from the previous draw.
 * - `drawn(element)` is called after each draw, and `appeared(element)` after the first.
 * @typedef {Record<string, unknown>} Props
 * @typedef {{ kind: string | Component<any>, props: any, key: unknown, children: Child[] }} Description
 * @typedef {Description | string | number | boolean | null | undefined | Children} Child
 * @typedef {{ length: number, [index: number]: Child }} Children
 * @typedef {{ kind: unknown, node?: any, props?: any, kids?: Map<string, Live>, view?: Function, life?: AbortController }} Live
 */
/**
 * A view with state. It is called once, when it appears, and returns its view; `gone` is aborted when it leaves the page.
 * @template P
 * @typedef {(props: P, gone: AbortSignal) => (props: P) => Child} Component
 */

const SVG = 'http://www.w3.org/2000/svg';
const UNPRINTABLE = /(?![\t\n])[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const NO_ATTRIBUTES = new Set(['key', 'drawn', 'appeared', 'checked']);
/** @type {Props} */
const NO_PROPS = {};

/** Escapes control characters and bidi marks. All rendered text passes through this. @param {string} text */
export const printable = (text) => text.replace(UNPRINTABLE, (sign) => {
  const code = sign.charCodeAt(0).toString(16);
  return code.length > 2 ? `\\u${code.padStart(4, '0')}` : `\\x${code.padStart(2, '0')}`;
});

/**
 * An HTML or SVG element: `h('p.quiet', null, 'text', list.map(row))`.
 * @param {string} tag with its constant classes @param {Props | null} [props] @param {Child[]} children @returns {Description}
 */
export const h = (tag, props, ...children) => ({ kind: tag, props: props ?? NO_PROPS, key: props?.key, children });

/**
 * Describes a component. Changing `key` resets its state.
 * @template P @param {Component<P>} component @param {P} props @param {unknown} [key] @returns {Description}
 */
export const mount = (component, props, key) => ({ kind: component, props, key, children: [] });

/** Renders a view and shows its exception, if any, so that the other views still render. @param {() => Child} view */
export function guarded(view) {
  try {
    return view();
  } catch (error) {
    console.error(error);
    return h('p.note.wrong', null, `Cannot render this section: ${error}`);
  }
}

/** @type {(() => void)[]} */
let after_draw = [];
let draw_all = () => {};
let requested = false;

/** Schedules a render before the next animation frame. */
export function redraw() {
  if (requested) return;
  requested = true;
  requestAnimationFrame(() => requested && draw_now());
}

export function draw_now() {
  requested = false;
  draw_all();
  const calls = after_draw;
  after_draw = [];
  for (const call of calls) call();
}

/** @param {Element} root @param {() => Child} view */
export function start(root, view) {
  /** @type {Live} */
  const live = { kind: 'root', node: root };
  draw_all = () => patch_children(live, [view()]);
  draw_now();
}

/** @param {Live} live @param {string} name @param {any} value @param {any} old */
function set_prop(live, name, value, old) {
  const { node } = live;
  if (name.startsWith('on')) {
    if (value && old) return;
    node[name] = value ? (/** @type {Event} */ event) => {
      if (name === 'onsubmit') event.preventDefault();
      const result = live.props[name](event);
      if (result instanceof Promise) result.finally(redraw);
      redraw();
    } : null;
  } else if (name === 'style') {
    for (const key in old) if (value?.[key] === undefined) node.style.removeProperty(key);
    for (const key in value) if (value[key] !== old?.[key]) node.style.setProperty(key, value[key] ?? '');
  } else if (name === 'class') {
    node.setAttribute(name, [...String(live.kind).split('.').slice(1), value || ''].join(' ').trim());
  } else if (name === 'value' && 'value' in node) {
    if (node.value !== String(value ?? '')) node.value = value ?? '';
  } else if (value === undefined || value === null || (value === false && !name.startsWith('aria-'))) {
    node.removeAttribute(name);
  } else if (!NO_ATTRIBUTES.has(name)) {
    const text = value === true && !name.startsWith('aria-') ? '' : String(value);
    node.setAttribute(name, name === 'title' || name === 'aria-label' || name === 'placeholder' ? printable(text) : text);
  }
}

/** @param {Live} live @param {Description} description */
function patch_element(live, { props, children }) {
  const { node } = live, first = !live.props, old = live.props ?? NO_PROPS;
  live.props = props;
  if (children.length > 0 || live.kids) patch_children(live, children);
  for (const name in old) if (!(name in props)) set_prop(live, name, undefined, old[name]);
  for (const name in props) if (props[name] !== old[name]) set_prop(live, name, props[name], old[name]);
  if ('checked' in props) node.checked = Boolean(props.checked);
  if ('value' in props && node.localName === 'select') set_prop(live, 'value', props.value, undefined);
  if (props.drawn) after_draw.push(() => props.drawn(node));
  if (props.appeared && first) after_draw.push(() => props.appeared(node));
}

/** @param {string} tag @param {Element} parent */
function create(tag, parent) {
  const [name, ...classes] = tag.split('.');
  const node = name === 'svg' || parent.namespaceURI === SVG ? document.createElementNS(SVG, name) : document.createElement(name);
  if (classes.length > 0) node.setAttribute('class', classes.join(' '));
  return node;
}

/** @param {Live} live */
function forget(live) {
  live.life?.abort();
  live.kids?.forEach(forget);
}

/** Children are matched by their position among the arguments of h(), or by their key. @param {Live} parent @param {Child[]} children */
function patch_children(parent, children) {
  /** @type {Map<string, Live>} */
  const before = parent.kids ?? new Map(), kids = new Map();
  /** @type {Node[]} */
  const nodes = [];
  /** @param {any} child @param {string} list @param {number} index */
  const add = (child, list, index) => {
    if (child === undefined || child === null || child === '' || typeof child === 'boolean') return;
    let id = child.key === undefined ? list + index : `${list}:${child.key}`;
    if (Array.isArray(child)) return child.forEach((one, i) => add(one, `${id}.`, i));
    if (kids.has(id)) id += `+${index}`;
    const kind = child.kind ?? '', old = before.get(id);
    /** @type {Live} */
    const live = old && old.kind === kind ? old : { kind };
    kids.set(id, live);
    if (typeof kind === 'function') {
      const { signal } = live.life ??= new AbortController();
      return add(guarded(() => (live.view ??= kind(child.props, signal))(child.props)), `${id}.`, 0);
    }
    live.node ??= kind ? create(kind, parent.node) : document.createTextNode('');
    if (kind) patch_element(live, child);
    else if (live.props !== child) live.node.data = printable(String(live.props = child));
    nodes.push(live.node);
  };
  children.forEach((child, i) => add(child, '', i));
  for (const [id, live] of before) {
    if (kids.get(id) === live) continue;
    forget(live);
    live.node?.remove();
  }
  parent.kids = kids;
  // A moved element loses the focus, so the focused element stays and the others move around it.
  let next = parent.node.firstChild;
  for (const node of nodes) {
    if (node === next || node.contains(document.activeElement)) next = node.nextSibling;
    else parent.node.insertBefore(node, next);
  }
}

/** @type {Component<(width: number) => Child>} */
function Sized(_, gone) {
  let width = 0;
  const observer = new ResizeObserver(([{ target }]) => {
    if (target.clientWidth !== width) redraw();
    width = target.clientWidth;
  });
  gone.addEventListener('abort', () => observer.disconnect());
  return (view) => h('div', { appeared: (/** @type {Element} */ box) => observer.observe(box) }, width > 0 && view(width));
}

/** A block whose content depends on its width in pixels. @param {(width: number) => Child} view */
export const sized = (view) => mount(Sized, view);
