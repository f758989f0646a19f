language-name = Deutsch
text-direction = ltr
thousands-separator = .
decimal-separator = ,
