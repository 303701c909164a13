"""Questions from public exams and quizzes, restated, and answered with the commands."""
