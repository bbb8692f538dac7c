import { useMemo } from 'react'
import { useIntl } from 'react-intl'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { appCommands, type Command, commands } from '../../app/commands/commands.ts'
import { useHost } from '../../app/host-context.tsx'
import type { Text } from '../../app/language/language.tsx'
import { distinctNames } from '../../components/projects/names.ts'
import { profilePath } from '../../components/social/people/person.tsx'
import type { MessageId } from '../../messages/shape.ts'
import { useRead } from '../../queries/api.ts'
import { useJoinedCircles } from '../../queries/circles.ts'
import { useProjects } from '../../queries/library/projects.ts'
import { presetTag } from '../passages/passage-links.ts'
import { labelsOf } from '../settings/labels.ts'
import { isSection } from '../settings/sections.ts'

/** A command, project, circle or person, with its words in the user's language. */
export interface PaletteCommand extends Pick<Command, 'first' | 'act'> {
  readonly id: string
  readonly name: string
  readonly group: Command['group'] | 'project' | 'circle' | 'person'
  /** A person's second name, without its host. */
  readonly handle?: string
  readonly words?: string
  /** For a section of Settings: the names of its settings. */
  readonly labels?: readonly string[]
}
/** Unlike a menu command, a palette command needs no id from the shared command table. */
type OwnCommand = Omit<Command, 'id'> & { readonly id: string }

const keywords = new Map<string, MessageId>(
  (['keys', 'devices', 'sessions', 'api', 'storage', 'privacy', 'moderation'] as const).map((id) => [
    `settings-${id}`,
    `commands.${id}.words`,
  ]),
)

const own: readonly OwnCommand[] = [
  ...commands.map((command) => ({ words: keywords.get(command.id) ?? command.name, ...command })),
  {
    id: 'extension',
    name: 'extension.title',
    words: 'commands.extension.words',
    group: 'do',
    act: ({ go }) => go('/import/extension'),
  },
  {
    id: 'web-address',
    name: 'address.get',
    words: 'commands.web-address.words',
    group: 'do',
    act: ({ go }) => go('/settings/network'),
  },
  ...(['server', 'peer', 'mail', 'fediverse'] as const).map(
    (row): OwnCommand => ({
      id: `node-${row}`,
      name: `overview.name.${row}`,
      words: `overview.words.${row}`,
      group: 'go',
      act: ({ go }) => go('/settings/network'),
    }),
  ),
  {
    id: 'passages',
    name: 'library.home.starred',
    words: 'commands.passages.words',
    group: 'go',
    act({ go }) {
      presetTag('')
      go('/passages')
    },
  },
  { id: 'memory', name: 'memory.title', words: 'commands.memory.words', group: 'go', act: ({ go }) => go('/memory') },
  { id: 'new-project', name: 'projects.new', group: 'do', act: ({ go }) => go('/projects/new') },
  { id: 'followers', name: 'social.people.followers', group: 'go', act: ({ go }) => go('/people?list=followers') },
  { id: 'following', name: 'social.people.following', group: 'go', act: ({ go }) => go('/people?list=following') },
  ...(['feed', 'circles', 'people', 'shares', 'network', 'notifications'] as const).map(
    (id): OwnCommand => ({
      id,
      name: `social.nav.${id}`,
      words: `commands.${id}.words`,
      group: 'go',
      act: ({ go }) => go(`/${id}`),
    }),
  ),
]

export function commandsIn(text: Text, messages: Readonly<Record<string, unknown>>, isApp: boolean): PaletteCommand[] {
  return [...own, ...(isApp ? appCommands : [])].map(({ name, words, ...command }) => {
    const section = command.id.replace('settings-', '')
    const labels = command.group === 'settings' && isSection(section) ? labelsOf(section, messages) : []
    return { ...command, name: text(name), words: words ? text(words) : '', labels }
  })
}

/** Everything that the palette finds without asking the node to search. */
export function usePaletteCommands(): PaletteCommand[] {
  const intl = useIntl()
  const isApp = useHost().offers('commands.do')
  const { data: projects } = useProjects()
  const circles = useJoinedCircles()
  const followed = useRead(people['people.list'], { relation: 'following', limit: 200 }).data?.items
  return useMemo(() => {
    const text: Text = (id, values) => intl.formatMessage({ id }, values)
    return [
      ...commandsIn(text, intl.messages, isApp),
      ...distinctNames(projects ?? [], text).map(([id, name], at): PaletteCommand => {
        const remotes = projects?.[at]?.repositories.map(({ remote }) => remote?.split('/').slice(-2).join(' ')) ?? []
        const words = [text('commands.group.project'), ...remotes].join(' ')
        return { id, name, words, group: 'project', act: ({ go }) => go(`/projects/${id}`) }
      }),
      ...(circles ?? []).map(({ id, name }): PaletteCommand => {
        return { id, name, words: text('commands.group.circle'), group: 'circle', act: ({ go }) => go(`/circles/${id}`) }
      }),
      ...(followed ?? []).map(({ id, name, handle }): PaletteCommand => {
        return { id, name, handle: handle.replace(/@.*/, ''), group: 'person', act: ({ go }) => go(profilePath(id)) }
      }),
    ]
  }, [intl, isApp, projects, circles, followed])
}
