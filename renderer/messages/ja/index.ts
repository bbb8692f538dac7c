import content from '../../../node-core/view/messages/ja.json' with { type: 'json' }
import type { Messages } from '../shape.ts'

const files = import.meta.glob('./*.json', { eager: true, import: 'default' })

export default Object.assign({}, content, ...Object.values(files)) as Messages
