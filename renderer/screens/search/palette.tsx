import {
  Combobox,
  ComboboxGroup,
  ComboboxGroupLabel,
  ComboboxItem,
  ComboboxList,
  ComboboxProvider,
  useDialogStore,
} from '@ariakit/react'
import {
  AppWindow,
  ArrowRight,
  CircleDashed,
  CornerDownLeft,
  Folder,
  type LucideIcon,
  MessageSquareText,
  Search,
  Settings,
  SunMoon,
  User,
  Users,
  Zap,
} from 'lucide-react'
import { type KeyboardEvent, type ReactNode, useEffect, useMemo, useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { useLocation } from 'wouter'
import type { SocialHit } from '../../../node-core/contract/api/library/search.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { findInvite } from '../../../node-core/contract/social/invite-text.ts'
import { shownMarkedTitle, shownTitle } from '../../../node-core/text/shown-title.ts'
import { useNow } from '../../app/clock.tsx'
import { takeBufferedKeys } from '../../app/commands/key-buffer.ts'
import { useHost } from '../../app/host-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { pastedText } from '../../app/pasted-text.ts'
import { usePreference } from '../../app/preferences-context.tsx'
import { formatWhen } from '../../components/format/day.ts'
import { sourceName } from '../../components/format/source-name.ts'
import { Highlighted } from '../../components/highlighted.tsx'
import { useRested } from '../../components/hooks/use-rested.ts'
import { useThrottled } from '../../components/hooks/use-throttled.ts'
import { ModalFrame } from '../../components/overlays/modal.tsx'
import { Row, type RowProps, RowSnippet } from '../../components/row.tsx'
import { useRecentlyRead } from '../../queries/library/bookmarks.ts'
import { useSummary } from '../../queries/library/conversations.ts'
import { useTitle } from '../../queries/library/first-words.ts'
import { useByMeaning } from '../../queries/library/meaning.ts'
import { byConversation, type Hit, maxQueryLength, useHits, useWarmUpSearch } from '../../queries/library/search.ts'
import { type Origin, openFrom } from '../library/list-origin.ts'
import { CopyLimits } from './copy-limits.tsx'
import { addressOf, groupHits, type HitGroup } from './hit-groups.ts'
import { type Match, matchCommands } from './match-commands.ts'
import { MeaningStatus } from './meaning-status.tsx'
import css from './palette.module.css'
import { type PaletteCommand as Command, usePaletteCommands } from './palette-commands.ts'
import { setPendingQuery } from './pending-query.ts'
import { readableSnippet } from './readable-snippet.ts'
import { rememberSearch } from './recent.ts'
import { socialAddressOf } from './social-address.ts'
import { socialSnippet } from './social-snippet.ts'

/** Search throttle in milliseconds. */
const throttleMs = 50
const maxResults = 7
const maxSocialResults = 4

/** The search and command palette. */
export default function Palette({ close }: { close: () => void }) {
  const text = useText()
  const host = useHost()
  const [, go] = useLocation()
  const [, change] = usePreference()
  // Unmount only after hiding, once focus is restored.
  const store = useDialogStore({ defaultOpen: true, setMounted: (mounted) => !mounted && close() })
  const [words, setWords] = useState('')
  const asked = useThrottled(words.trim(), throttleMs)
  const warmUp = useWarmUpSearch()
  const hits = useHits({ q: asked, ...byConversation }, maxResults)
  // A keystroke runs one search. That of posts and people waits for a pause.
  const rested = useRested(asked)
  const socialHits = useHits({ q: /(^|\s)-?tag:/i.test(rested) ? '' : rested, in: 'social' }, maxSocialResults)
  const recent = useRecentlyRead().data?.items.map(({ conversation }) => conversation) ?? []
  const typed = words.trim()
  const byWords = useMemo(() => (typed === '' ? [] : (hits.data?.pages[0]?.items ?? [])), [hits.data, typed])
  const meaning = useByMeaning({ q: typed && asked, ...byConversation, in: 'all' }, rested === asked, byWords, maxResults)
  // Conversations that lack a word come after the posts and commands that have them all.
  const isNearest = hits.data?.pages[0]?.nearest === true
  const exact = isNearest ? [] : groupHits(meaning.first)
  const loose = groupHits([...(isNearest ? meaning.first : []), ...meaning.rest]).slice(0, maxResults)
  const commands = usePaletteCommands()
  const { named, others } = useMemo(() => matchCommands(commands, typed), [commands, typed])
  const socialFound =
    typed === ''
      ? []
      : (socialHits.data?.pages[0]?.items.flatMap(({ social, kind, snippet, time }) =>
          social && !named.some(({ id }) => id === social.id) ? { social, kind, snippet, time } : [],
        ) ?? [])

  // An opened conversation takes the focus itself.
  const isReading = useRef(false)
  const leaveTo = (address: string, origin: Origin = null) => {
    isReading.current = address.startsWith('/c/')
    openFrom(origin)
    store.hide()
    go(address)
  }
  const run = (command: Command) => {
    store.hide()
    command.act({ host, go, change })
  }
  const everywhere = () => {
    setPendingQuery(typed)
    rememberSearch(typed)
    leaveTo('/search')
  }
  const openFound = ({ conversation, hits: [hit] }: HitGroup) => {
    rememberSearch(typed)
    leaveTo(addressOf(conversation, hit), { kind: 'search', input: { q: asked, order: 'rank', ...byConversation } })
  }
  const openSocial = (social: SocialHit) => {
    rememberSearch(typed)
    leaveTo(socialAddressOf(social))
  }

  // Enter opens the first result, so defer it while the results are stale.
  const needed = exact.length > 0 ? [hits] : [hits, socialHits]
  const awaited =
    typed !== '' &&
    ((exact.length > 0 ? asked : rested) !== typed ||
      (exact.length === 0 && meaning.isPending) ||
      needed.some((one) => one.isPlaceholderData || one.isLoading))
  const owed = useRef(false)
  const chosen = useRef(false)
  const type = (next: string) => {
    owed.current = false
    chosen.current = false
    setWords(next)
  }
  const onFieldKey = (event: KeyboardEvent) => {
    if (event.key.startsWith('Arrow')) chosen.current = true
    if (event.key !== 'Enter' || event.nativeEvent.isComposing) return
    if (!awaited || chosen.current || named.length > 0) return
    event.preventDefault()
    event.stopPropagation()
    owed.current = true
  }
  const takeHeld = () => {
    const held = takeBufferedKeys()
    if (held.words === '') return
    type(held.words.slice(0, maxQueryLength))
    owed.current = held.enter
  }
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs when results arrive.
  useEffect(() => {
    if (awaited || !owed.current) return
    owed.current = false
    if (named[0]) run(named[0])
    else if (exact[0]) openFound(exact[0])
    else if (socialFound[0]) openSocial(socialFound[0].social)
    else if (others[0]) run(others[0])
    else if (loose[0]) openFound(loose[0])
    else everywhere()
  }, [awaited])
  const itemsOf = (found: HitGroup[], isPartial: boolean) =>
    found.map((one) => (
      <FoundItem key={one.key} found={one} isPartial={isPartial && Boolean(one.nearest)} open={() => openFound(one)} />
    ))
  return (
    <ModalFrame
      place="top"
      store={store}
      autoFocusOnHide={() => !isReading.current}
      aria-label={text('search.palette')}
      onKeyDown={(event) => {
        if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === 'k') {
          event.preventDefault()
          store.hide()
        }
      }}
    >
      <ComboboxProvider open includesBaseElement={false} value={words} setValue={type}>
        <div
          className={css.field}
          onKeyDownCapture={onFieldKey}
          onPaste={({ clipboardData }) => findInvite(pastedText(clipboardData)) && store.hide()}
        >
          <Search size={20} aria-hidden />
          <Combobox
            autoSelect="always"
            autoFocus
            onFocus={() => {
              warmUp()
              takeHeld()
            }}
            className={css.input}
            aria-label={text('search.palette.field')}
            placeholder={text('search.palette.field')}
            dir={words === '' ? undefined : 'auto'}
            maxLength={maxQueryLength}
            autoComplete="none"
            spellCheck={false}
            enterKeyHint="go"
          />
        </div>
        <ComboboxList alwaysVisible className={css.list} aria-label={text('search.palette')}>
          <Group
            name={text(named.every(({ group }) => group === 'person') ? 'social.nav.people' : 'search.palette.commands')}
            shown={typed !== '' && named.length > 0}
          >
            {named.map((command) => (
              <CommandItem key={command.id} command={command} run={run} />
            ))}
          </Group>
          <Group name={text('search.palette.recent')} shown={typed === '' && recent.length > 0}>
            {recent.map((id) => (
              <RecentItem key={id} id={id} open={() => leaveTo(`/c/${id}`)} />
            ))}
          </Group>
          <Group name={text('search.palette.hits')} shown={exact.length > 0}>
            {itemsOf(exact, true)}
          </Group>
          <Group name={text('search.social')} shown={socialFound.length > 0 && !hits.isLoading}>
            {socialFound.map((hit) => (
              <SocialItem key={hit.social.id} {...hit} open={() => openSocial(hit.social)} />
            ))}
          </Group>
          <Group name={text(named.length > 0 ? 'search.palette.more' : 'search.palette.commands')} shown={others.length > 0}>
            {others.map((command) => (
              <CommandItem key={command.id} command={command} run={run} />
            ))}
          </Group>
          <Group name={text('search.nearest.heading')} shown={loose.length > 0}>
            {itemsOf(loose, false)}
          </Group>
          {typed !== '' && (
            <Item icon={CornerDownLeft} act={everywhere} name={text('search.palette.everywhere', { words: typed })} />
          )}
          {meaning.model?.offered && typed !== '' && !awaited && exact.length + named.length + socialFound.length === 0 && (
            <Item icon={Search} act={everywhere} name={text('search.meaning.offer')} />
          )}
        </ComboboxList>
        <p className={css.status}>
          <MeaningStatus meaning={meaning} />
        </p>
        {typed !== '' && <CopyLimits className={css.status} />}
      </ComboboxProvider>
    </ModalFrame>
  )
}

const Group = ({ name, shown, children }: { name: string; shown: boolean; children: ReactNode }) =>
  shown && (
    <ComboboxGroup>
      <ComboboxGroupLabel className={css.label}>{name}</ComboboxGroupLabel>
      {children}
    </ComboboxGroup>
  )

type ItemProps = Pick<RowProps, 'name' | 'aside' | 'facts' | 'children'> & { icon: LucideIcon; act: () => void }

const Item = ({ icon: Icon, act, ...row }: ItemProps) => (
  <ComboboxItem
    focusOnHover
    setValueOnClick={false}
    hideOnClick={false}
    onClick={act}
    render={<Row icon={<Icon size={16} aria-hidden />} {...row} />}
  />
)

const icons: Readonly<Record<Command['group'], LucideIcon>> = {
  go: ArrowRight,
  do: Zap,
  look: SunMoon,
  settings: Settings,
  app: AppWindow,
  project: Folder,
  circle: CircleDashed,
  person: User,
}

function CommandItem({ command, run }: { command: Match; run: (command: Command) => void }) {
  const text = useText()
  const aside = [text(`commands.group.${command.group}`), ...(command.label ? [command.name] : [])].join(' · ')
  return <Item icon={icons[command.group]} act={() => run(command)} name={command.label ?? command.name} aside={aside} />
}

function RecentItem({ id, open }: { id: ConversationId; open: () => void }) {
  const text = useText()
  const { data } = useSummary(id)
  const title = useTitle(id, data?.title)
  if (!data) return null
  return <Item icon={MessageSquareText} act={open} name={title} aside={sourceName(data.source, text)} />
}

function useWhen(time: Hit['time']): string | null {
  const intl = useIntl()
  const now = useNow(60_000)
  return time ? formatWhen(time, now, intl) : null
}

type SocialItemProps = Pick<Hit, 'kind' | 'snippet' | 'time'> & { social: SocialHit; open: () => void }

function SocialItem({ social: { title, person }, kind, snippet, time, open }: SocialItemProps) {
  const text = useText()
  const when = useWhen(time)
  if (kind === 'message' || kind === 'title' || kind === 'note') return null
  const facts = [text(`search.kind.${kind}`), title && title !== person.name && person.name, when]
  return (
    <Item icon={Users} act={open} name={title ? shownTitle(title) : person.name} facts={facts}>
      <RowSnippet {...socialSnippet(snippet, title, text('places.formula'))} />
    </Item>
  )
}

/** `isPartial`: whether to say that the conversation lacks a word. */
type FoundItemProps = { found: HitGroup; isPartial: boolean; open: () => void }

function FoundItem({ found: { conversation, title, hits, also, time, meaning, social }, isPartial, open }: FoundItemProps) {
  const text = useText()
  const when = useWhen(time)
  const facts = [
    meaning ? text('search.meaning') : isPartial && text('search.partial'),
    social?.person.name,
    conversation && sourceName(conversation.source, text),
    when,
  ]
  const name = title ? (
    <Highlighted {...shownMarkedTitle(title)} />
  ) : (
    shownTitle(
      conversation?.title ??
        social?.title ??
        text(social ? 'search.kind.post' : conversation ? 'library.untitled' : 'search.note-alone'),
    )
  )
  return (
    <Item icon={MessageSquareText} act={open} name={name} facts={facts}>
      {[...hits.slice(0, 1), ...also.slice(0, 1)].map(({ message, note, snippet }) => (
        <RowSnippet key={message ?? note} {...readableSnippet(snippet, text('places.formula'))} />
      ))}
    </Item>
  )
}
