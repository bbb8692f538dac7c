/** The buttons beside a message, and its menu. */
import { MenuButton, MenuItemCheckbox, MenuProvider } from '@ariakit/react'
import { Copy, Ellipsis, Pencil, Reply, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { ChatMessage } from '../../../node-core/contract/api/social/chats.ts'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../../components/button.tsx'
import { copyText } from '../../components/copy-text.ts'
import { Confirm } from '../../components/overlays/confirm.tsx'
import menu from '../../components/overlays/menu.module.css'
import { PopupMenu } from '../../components/overlays/popup-menu.tsx'
import css from './bubble.module.css'

const quickReactions = ['❤️', '👍', '👎', '😂', '😮', '😢']

/** The composer's mode, when it is not writing a new message. */
export interface Composing {
  mode: 'reply' | 'edit'
  message: ChatMessage
}
/** A reaction or a deletion. */
export type MessageChange = { chat: string; message: string } & ({ emoji: string } | { everyone: boolean })
export interface MessageControls {
  /** Whether the chat takes new messages. */
  active: boolean
  compose(composing: Composing): void
  run(change: MessageChange): unknown
}

/** Choosing your current reaction again removes it. */
export const toggleReaction = ({ chat, id: message, reactions }: ChatMessage, emoji: string): MessageChange => ({
  chat,
  message,
  emoji: reactions?.some((one) => one.own && one.emoji === emoji) ? '' : emoji,
})

export const isEditable = ({ own, text, event }: ChatMessage): boolean => own && text !== '' && !event

interface ActionsProps {
  message: ChatMessage
  controls: MessageControls
  open: boolean
  setOpen(open: boolean): void
}

export function MessageActions({ message, controls: { active, compose, run }, open, setOpen }: ActionsProps) {
  const text = useText()
  const [deleting, setDeleting] = useState<'me' | 'everyone'>()
  const answerable = active && !message.deleted
  const reply = (): void => compose({ mode: 'reply', message })
  const actions = [
    answerable && { name: text('chat.reply'), icon: Reply, act: reply },
    active && isEditable(message) && { name: text('chat.edit'), icon: Pencil, act: () => compose({ mode: 'edit', message }) },
    message.text !== '' && { name: text('chat.copy'), icon: Copy, act: () => void copyText(message.text) },
    { name: text('chat.erase.me'), icon: Trash2, danger: true, act: () => setDeleting('me') },
    answerable &&
      message.own && { name: text('chat.erase.everyone'), icon: Trash2, danger: true, act: () => setDeleting('everyone') },
  ]
  return (
    <div className={css.actions} data-open={open || undefined}>
      {answerable && (
        <IconButton label={text('chat.reply')} className={css.quick} tabIndex={-1} onClick={reply}>
          <Reply size={16} aria-hidden />
        </IconButton>
      )}
      <MenuProvider open={open} setOpen={setOpen} placement={message.own ? 'top-start' : 'top-end'}>
        <MenuButton
          render={
            <IconButton label={text('chat.actions')}>
              <Ellipsis size={16} aria-hidden />
            </IconButton>
          }
        />
        {open && (
          <PopupMenu groups={[actions]}>
            {answerable && (
              <div className={css.emojis}>
                {quickReactions.map((emoji) => (
                  <MenuItemCheckbox
                    key={emoji}
                    name={emoji}
                    hideOnClick
                    className={menu.item}
                    checked={message.reactions?.some((one) => one.own && one.emoji === emoji) ?? false}
                    onClick={() => run(toggleReaction(message, emoji))}
                  >
                    {emoji}
                  </MenuItemCheckbox>
                ))}
              </div>
            )}
          </PopupMenu>
        )}
      </MenuProvider>
      {deleting && (
        <Confirm
          danger
          title={text(`chat.erase.${deleting}`)}
          action={text(`chat.erase.${deleting}`)}
          close={() => setDeleting(undefined)}
          confirm={() => {
            const input = { chat: message.chat, message: message.id, everyone: deleting === 'everyone' }
            setDeleting(undefined)
            run(input)
          }}
        >
          <p>{text(`chat.erase.${deleting}.text`)}</p>
        </Confirm>
      )}
    </div>
  )
}
