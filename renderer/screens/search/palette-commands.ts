import { type Command, commands } from '../../app/commands/commands.ts'
import type { MessageId } from '../../messages/shape.ts'

/** Unlike a menu command, a palette command needs no id from the shared command table. */
export type PaletteCommand = Omit<Command, 'id'> & { readonly id: string }

const keywords = new Map<string, MessageId>(
  (['keys', 'devices', 'sessions', 'api', 'storage', 'privacy', 'moderation'] as const).map((id) => [
    `settings-${id}`,
    `commands.${id}.words`,
  ]),
)

export const paletteCommands: readonly PaletteCommand[] = [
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
  ...(['feed', 'circles', 'people', 'shares', 'network', 'notifications'] as const).map(
    (id): PaletteCommand => ({
      id,
      name: `social.nav.${id}`,
      words: `commands.${id}.words`,
      group: 'go',
      act: ({ go }) => go(`/${id}`),
    }),
  ),
]
