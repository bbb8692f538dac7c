import { overview } from '../cli/help.ts'
import { topics } from './index.ts'

/** The top-level help. The bundle holds it as text, so that printing it loads no command. */
export const overviewText: string = overview(topics)
