/** The top-level help. The bundle holds it as text, so that printing it loads no command. */
import { overview, shortOverview } from '../cli/help.ts'
import { commands, topics } from './index.ts'

const FIRST = 'setup start open stop status import search list show share connect invite follow feed serve doctor'.split(' ')

export const overviewText: string = shortOverview(FIRST.flatMap((first) => commands.filter(({ name }) => name === first)))
export const allCommandsText: string = overview(topics)
