language-name = Français
text-direction = ltr
thousands-separator = { "\u202F" }
decimal-separator = ,
