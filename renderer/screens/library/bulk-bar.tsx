import { Archive, ArchiveRestore, Download, FolderInput, Lock, LockOpen, type LucideIcon, Trash2 } from 'lucide-react'
import { type MouseEvent, useEffect, useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { useLocation } from 'wouter'
import type { z } from 'zod'
import { bulk } from '../../../node-core/contract/api/library/bulk.ts'
import { chosenExports } from '../../../node-core/contract/api/library/exports.ts'
import { MAX_CONVERSATIONS } from '../../../node-core/contract/api/library/projects.ts'
import { MAX_PARTS } from '../../../node-core/contract/api/social/shares.ts'
import { MAX_TAG_LENGTH } from '../../../node-core/contract/content.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button, IconButton } from '../../components/button.tsx'
import { ConfirmDeletion } from '../../components/deleting/confirm-deletion.tsx'
import fields from '../../components/forms/fields.module.css'
import { LimitNote } from '../../components/forms/fields.tsx'
import { PlainForm } from '../../components/forms/form.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { useToast } from '../../components/overlays/toasts.tsx'
import { Progress } from '../../components/progress.tsx'
import { type ProjectAction, ProjectDialog } from '../../components/projects/project-dialog.tsx'
import { saveFile } from '../../components/save-file.ts'
import { dropSecondClick } from '../../components/second-click.ts'
import type { Part } from '../../components/social/parts/parts.ts'
import { ShareSelection } from '../../components/social/parts/share-selection.tsx'
import type { MessageId } from '../../messages/shape.ts'
import { useProjectsApply } from '../../queries/applies.ts'
import { useWrite } from '../../queries/write.ts'
import { saveMarkdown } from '../reader/copy/save-markdown.ts'
import { type BulkAction, batchesOf, useBulkActions } from './bulk-actions.ts'
import css from './bulk-bar.module.css'

/** A selected conversation, with what its list knows of it. */
export interface Chosen {
  readonly id: ConversationId
  readonly title?: string | null | undefined
  readonly archived?: boolean | undefined
  readonly private?: boolean | undefined
}

interface BulkBarProps {
  readonly selected: readonly Chosen[]
  readonly change: (selected: readonly Chosen[]) => void
  /** What Share takes, if that is not the whole conversations. */
  readonly parts?: readonly Part[]
  /** What “Select all” asks for. Undefined while there is no list. */
  readonly all: z.input<(typeof bulk)['conversations.select']['input']> | undefined
  readonly startsWithAll?: boolean
  /** The words of a search that can keep later matches private too. */
  readonly plainSearch?: string | undefined
  /** Whether the bar has a page's width, and so room for its buttons' names. */
  readonly isWide?: boolean
  readonly open?: ConversationId | undefined
  readonly done: () => void
}

/** Shares, tags, moves, exports, archives or deletes the selection. After an error, unprocessed conversations stay selected. */
export default function BulkBar({ selected, change, parts, all, startsWithAll, plainSearch, isWide, open, done }: BulkBarProps) {
  const text = useText()
  const intl = useIntl()
  const toast = useToast()
  const client = useClient()
  const [, go] = useLocation()
  const [tag, setTag] = useState('')
  const [asked, ask] = useState<ProjectAction | 'delete'>()
  const field = useRef<HTMLInputElement>(null)
  const hasProjects = useProjectsApply()
  const ids = selected.map(({ id }) => id)
  const count = ids.length

  // An answer for an earlier list must not become this one's selection.
  const isCurrent = (input: unknown): boolean => JSON.stringify(input) === listed.current
  const listed = useRef('')
  listed.current = JSON.stringify(all)
  const latest = useRef(change)
  latest.current = change
  const [counted, setCounted] = useState<unknown>()
  const selecting = useWrite(bulk['conversations.select'], {
    reload: false,
    done({ items }, input) {
      setCounted(input)
      if (isCurrent(input)) latest.current(items)
    },
    confirm: ({ items }, { q }) => q && items.length === 0 && text('organize.none-exact'),
  })
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs only on mount.
  useEffect(() => {
    if (startsWithAll && all) void selecting.run(all)
  }, [])
  const acting = useBulkActions({
    stopped: (finished) => change(selected.filter(({ id }) => !finished.has(id))),
    deleted: (some) => open && some.includes(open) && go('/'),
    done,
  })
  const run = (action: BulkAction): void => void acting.run({ action, ids })
  const tagging = useWrite(
    async (call, name: string) => {
      const tokens = new Set<string>()
      for (const conversations of batchesOf(ids, MAX_CONVERSATIONS))
        for (const token of (await call(bulk['conversations.tag'], { conversations, tag: name, preview: true })).widened)
          tokens.add(token.name)
      return { action: { kind: 'tag', tag: name, on: true } as const, tokens: [...tokens] }
    },
    { reload: false, done: ({ action, tokens }) => tokens.length === 0 && run(action) },
  )
  const widening = tagging.answer?.tokens.length ? tagging.answer : undefined
  const saving = useWrite(
    () => {
      const [only] = selected
      if (only && count === 1) return saveMarkdown(client, only.id, only.title ?? '')
      const download = (signal: AbortSignal) => client.download(chosenExports['export.selection'], { conversations: ids }, signal)
      return saveFile('vivim-export.zip', download, new AbortController())
    },
    { reload: false, done: (saved) => saved && done() },
  )

  const isBusy = [acting, selecting, tagging, saving].some(({ isPending }) => isPending)
  const disabled = isBusy || count === 0
  const isTooMany = count > MAX_CONVERSATIONS
  const archives = count === 0 || selected.some(({ archived }) => !archived)
  const isPrivate = count > 0 && selected.every((one) => one.private)
  const shared = parts ?? ids.map((id) => [id])
  function button(name: MessageId, Icon: LucideIcon, act: () => void, isOff = disabled || isTooMany) {
    const [props, icon] = [{ disabled: isOff, onClick: act }, <Icon key={name} size={16} aria-hidden />]
    return isWide ? (
      <Button {...props}>
        {icon}
        {text(name)}
      </Button>
    ) : (
      <IconButton label={text(name)} {...props}>
        {icon}
      </IconButton>
    )
  }
  function status(): string {
    if (acting.progress) return text('organize.progress', acting.progress)
    if (selecting.isPending || saving.isPending) return text(selecting.isPending ? 'app.loading' : 'reader.exporting')
    return shared.length > count
      ? text('organize.chosen.parts', { parts: shared.length, count })
      : text('library.filter.chosen', { count })
  }
  const hasAll = count > 0 && selecting.answer?.items.length === count && isCurrent(counted)
  const toggleAll = (): unknown => (hasAll || !all ? change([]) : selecting.run(all))
  // A press can move or close the bar. React also sends the clicks of the bar's dialogs here.
  function pressed({ currentTarget, target }: MouseEvent): void {
    if (currentTarget.contains(target as Node)) dropSecondClick()
  }
  return (
    <div className={css.bulk} data-wide={isWide || undefined} onClickCapture={pressed}>
      <span role="status">{status()}</span>
      <Button kind="quiet" disabled={isBusy || (!all && count === 0)} onClick={toggleAll}>
        {text(hasAll || !all ? 'library.passages.none-selected' : 'library.bulk.all')}
      </Button>
      {acting.progress && <Progress label={status()} part={acting.progress.done / acting.progress.total} />}
      <PlainForm className="" busy={disabled || !tag.trim()} onSubmit={() => tagging.run(tag.trim())}>
        <input
          ref={field}
          className={fields.field}
          dir="auto"
          aria-label={text('library.filter.tag')}
          placeholder={text('library.filter.tag')}
          value={tag}
          onChange={(event) => setTag(event.target.value)}
        />
        <Button type="submit" disabled={disabled || !tag.trim()}>
          {text('reader.tag.add')}
        </Button>
      </PlainForm>
      <LimitNote field={field} limit={MAX_TAG_LENGTH} />
      <div className={css.actions}>
        {archives
          ? button('library.archive', Archive, () => run({ kind: 'archive', on: true }), disabled)
          : button('library.unarchive', ArchiveRestore, () => run({ kind: 'archive', on: false }), disabled)}
        {(hasProjects || isWide) && button('projects.move', FolderInput, () => ask('move'))}
        {isPrivate
          ? button('projects.lift', LockOpen, () => ask('lift'))
          : button('projects.private.make', Lock, () => ask('private'))}
        {button('library.bulk.export', Download, () => saving.run())}
        {button('library.delete', Trash2, () => ask('delete'))}
      </div>
      {isTooMany && <p className={css.note}>{text('organize.too-many', { count: MAX_CONVERSATIONS })}</p>}
      {shared.length > MAX_PARTS ? (
        <p className={css.note}>{text('organize.share-limit', { count: MAX_PARTS })}</p>
      ) : (
        <ShareSelection parts={shared} disabled={disabled} {...(parts && { shared: () => change([]) })} />
      )}
      <ErrorNotice error={acting.error ?? selecting.error ?? tagging.error ?? saving.error} />
      {asked && asked !== 'delete' && (
        <ProjectDialog
          action={asked}
          conversations={ids}
          plainSearch={plainSearch}
          done={(effects) => {
            if (asked === 'move') acting.moved(effects)
            else
              toast({ words: text(`organize.done.${asked}`, { count: asked === 'lift' ? effects.lifted : effects.madePrivate }) })
            done()
          }}
          close={() => ask(undefined)}
        />
      )}
      {asked === 'delete' && (
        <ConfirmDeletion
          conversations={selected}
          close={() => ask(undefined)}
          confirm={() => {
            ask(undefined)
            run({ kind: 'delete' })
          }}
        />
      )}
      {widening && (
        <Confirm
          title={text('organize.widens.title', { tag: widening.action.tag })}
          action={text('reader.tag.add')}
          close={tagging.reset}
          confirm={() => {
            tagging.reset()
            run(widening.action)
          }}
        >
          <p>{text('projects.effect.widened', { names: intl.formatList(widening.tokens) })}</p>
        </Confirm>
      )}
    </div>
  )
}
