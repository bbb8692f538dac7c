/** Builds the context menu template for a click target. */
import type { ContextMenuParams, MenuItemConstructorOptions } from 'electron'
import type { Words } from '../messages/index.ts'
import { mayNavigate, mayOpenOutside } from '../windows/policy.ts'
import { escapeMenuLabel } from './template.ts'

export type ClickTarget = Pick<
  ContextMenuParams,
  | 'isEditable'
  | 'editFlags'
  | 'selectionText'
  | 'linkURL'
  | 'mediaType'
  | 'hasImageContents'
  | 'srcURL'
  | 'misspelledWord'
  | 'dictionarySuggestions'
> & {
  /** Whether words can be added to the dictionary. */
  readonly learns: boolean
}

/** The action of a context menu item. */
export type ContextAction =
  | { readonly do: 'replace' | 'learn'; readonly word: string }
  | { readonly do: 'search'; readonly words: string }
  | { readonly do: 'open-window' | 'open-outside' | 'copy-link' | 'save-image'; readonly url: string }
  | { readonly do: 'copy-image' }

type Item = MenuItemConstructorOptions
const maxSuggestions = 5
/** Maximum characters of the selection shown in the label, and used in the search. */
const shown = 30
const searched = 200

/** Returns an empty list if no menu should open. */
export function contextTemplate(words: Words, under: ClickTarget, act: (chosen: ContextAction) => void): Item[] {
  const groups = [
    spelling(words, under, act),
    link(words, under, act),
    image(words, under, act),
    editing(words, under),
    search(words, under, act),
  ]
  return groups
    .filter((group) => group.length > 0)
    .flatMap((group, at): Item[] => (at === 0 ? group : [{ type: 'separator' }, ...group]))
}

function spelling(
  words: Words,
  { misspelledWord, dictionarySuggestions, learns }: ClickTarget,
  act: (chosen: ContextAction) => void,
): Item[] {
  if (misspelledWord === '') return []
  return [
    ...dictionarySuggestions
      .slice(0, maxSuggestions)
      .map((word): Item => ({ id: 'replace', label: escapeMenuLabel(word), click: () => act({ do: 'replace', word }) })),
    ...(learns
      ? [
          {
            id: 'learn',
            label: escapeMenuLabel(words('context.learn', { word: misspelledWord })),
            click: () => act({ do: 'learn', word: misspelledWord }),
          },
        ]
      : []),
  ]
}

function link(words: Words, { linkURL: url }: ClickTarget, act: (chosen: ContextAction) => void): Item[] {
  // Internal URLs are useless outside the app, so they have no copy item.
  if (mayNavigate(url))
    return [{ id: 'open-window', label: words('context.new-window'), click: () => act({ do: 'open-window', url }) }]
  if (!mayOpenOutside(url)) return []
  return [
    { id: 'open-outside', label: words('context.open-link'), click: () => act({ do: 'open-outside', url }) },
    { id: 'copy-link', label: words('context.copy-link'), click: () => act({ do: 'copy-link', url }) },
  ]
}

function image(
  words: Words,
  { mediaType, hasImageContents, srcURL: url }: ClickTarget,
  act: (chosen: ContextAction) => void,
): Item[] {
  if (mediaType !== 'image' || !hasImageContents) return []
  return [
    { id: 'copy-image', label: words('context.copy-image'), click: () => act({ do: 'copy-image' }) },
    { id: 'save-image', label: words('context.save-image'), click: () => act({ do: 'save-image', url }) },
  ]
}

function editing(words: Words, { isEditable, editFlags, selectionText }: ClickTarget): Item[] {
  const { canCut, canCopy, canPaste, canSelectAll, canUndo, canRedo } = editFlags
  if (!isEditable) return selectionText.trim() === '' ? [] : [{ role: 'copy', label: words('role.copy'), enabled: canCopy }]
  return [
    { role: 'undo', label: words('role.undo'), enabled: canUndo },
    { role: 'redo', label: words('role.redo'), enabled: canRedo },
    { type: 'separator' },
    { role: 'cut', label: words('role.cut'), enabled: canCut },
    { role: 'copy', label: words('role.copy'), enabled: canCopy },
    { role: 'paste', label: words('role.paste'), enabled: canPaste },
    { role: 'pasteAndMatchStyle', label: words('role.paste-plain'), enabled: canPaste },
    { role: 'selectAll', label: words('role.select-all'), enabled: canSelectAll },
  ]
}

function search(words: Words, { isEditable, selectionText }: ClickTarget, act: (chosen: ContextAction) => void): Item[] {
  const chosen = [...selectionText.replaceAll(/\s+/g, ' ').trim()]
  if (isEditable || chosen.length === 0) return []
  const first = chosen.slice(0, shown).join('') + (chosen.length > shown ? '…' : '')
  return [
    {
      id: 'search',
      label: escapeMenuLabel(words('context.search', { words: first })),
      click: () => act({ do: 'search', words: chosen.slice(0, searched).join('') }),
    },
  ]
}
