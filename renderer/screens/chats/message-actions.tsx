/** The buttons beside a message, and its menu. */
import { MenuButton, MenuItem, MenuItemCheckbox, MenuProvider } from '@ariakit/react'
import { Copy, Ellipsis, Pencil, Reply, Trash2 } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import { type ChatMessage, chats } from '../../../node-core/contract/api/social/chats.ts'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../../components/button.tsx'
import { copyText } from '../../components/copy-text.ts'
import { Confirm } from '../../components/overlays/confirm.tsx'
import menu from '../../components/overlays/menu.module.css'
import { PopupMenu } from '../../components/overlays/popup-menu.tsx'
import type { Action } from '../../queries/social.ts'
import css from './bubble.module.css'

const quickReactions = ['❤️', '👍', '👎', '😂', '😮', '😢']

/** The composer's mode, when it is not writing a new message. */
export interface Composing {
  mode: 'reply' | 'edit'
  message: ChatMessage
}
export interface MessageControls {
  /** Whether the chat takes new messages. */
  active: boolean
  compose(composing: Composing): void
  run(action: Action): void
}

/** Choosing your current reaction again removes it. */
export const toggleReaction =
  ({ chat, id: message, reactions }: ChatMessage, emoji: string): Action =>
  (call) =>
    call(chats['chats.react'], { chat, message, emoji: reactions?.some((one) => one.own && one.emoji === emoji) ? '' : emoji })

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
  const item = (label: string, icon: ReactNode, choose: () => void, danger = false) => (
    <MenuItem className={menu.item} data-danger={danger} onClick={choose}>
      <span className={menu.icon}>{icon}</span>
      {label}
    </MenuItem>
  )
  const reply = (): void => compose({ mode: 'reply', message })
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
          <PopupMenu>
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
            {answerable && item(text('chat.reply'), <Reply size={16} />, reply)}
            {active &&
              isEditable(message) &&
              item(text('chat.edit'), <Pencil size={16} />, () => compose({ mode: 'edit', message }))}
            {message.text && item(text('chat.copy'), <Copy size={16} />, () => void copyText(message.text))}
            {item(text('chat.erase.me'), <Trash2 size={16} />, () => setDeleting('me'), true)}
            {answerable &&
              message.own &&
              item(text('chat.erase.everyone'), <Trash2 size={16} />, () => setDeleting('everyone'), true)}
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
            run((call) => call(chats['chats.delete-message'], input))
          }}
        >
          <p>{text(`chat.erase.${deleting}.text`)}</p>
        </Confirm>
      )}
    </div>
  )
}
