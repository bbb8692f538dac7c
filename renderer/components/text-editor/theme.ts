/** The editor theme, using the app's design tokens. */
import { EditorView } from '@codemirror/view'
import { cursorColors } from './remote-cursors.ts'

/** Distinct hues that keep white text readable in both themes. */
const hues = [250, 20, 145, 305, 75] as const

export const theme = EditorView.theme({
  '&': { font: 'inherit', color: 'inherit', backgroundColor: 'transparent' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': {
    font: 'inherit',
    lineHeight: 'var(--leading)',
    minBlockSize: '4rem',
    maxBlockSize: '40dvh',
    overflowY: 'auto',
    overflowX: 'hidden',
  },
  '.cm-content': { padding: 'var(--space-2) 0', caretColor: 'var(--ink)' },
  // A line that holds only a CR would have no height.
  '.cm-line': { padding: '0 var(--space-3)', minBlockSize: '1lh' },
  '.cm-placeholder': { color: 'var(--ink-soft)' },
  '.cm-cursor': { borderInlineStartColor: 'var(--ink)', borderInlineStartWidth: '2px' },
  '&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground': {
    background: 'var(--accent-soft)',
  },
  '.cm-other': {
    position: 'relative',
    borderInlineStart: '2px solid var(--other)',
    marginInline: '-1px',
  },
  '.cm-other-name': {
    position: 'absolute',
    insetBlockEnd: '1.15em',
    insetInlineStart: '-2px',
    maxInlineSize: '12rem',
    padding: '0 var(--space-1)',
    borderRadius: '3px 3px 3px 0',
    background: 'var(--other)',
    color: '#ffffff',
    font: '600 var(--text-tiny) / 1.3 var(--sans)',
    whiteSpace: 'nowrap',
    overflow: 'hidden',
    textOverflow: 'ellipsis',
    pointerEvents: 'none',
    zIndex: 1,
    // Fade the label because it covers text. The status line still lists the names.
    animation: 'other-name-goes var(--calm) 3s forwards',
  },
  '@keyframes other-name-goes': { to: { opacity: '0' } },
  '.cm-line:first-child .cm-other-name': { insetBlockEnd: 'auto', insetBlockStart: '1.25em' },
  '.cm-other-range': { background: 'color-mix(in oklab, var(--other) 25%, transparent)' },
  ...Object.fromEntries(
    Array.from({ length: cursorColors }, (_, look) => [`.cm-other-${look}`, { '--other': `oklch(0.5 0.15 ${hues[look] ?? 0})` }]),
  ),
})
